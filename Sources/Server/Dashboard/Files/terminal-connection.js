// The WebSocket that carries the terminals and the lesson, as lines of JSON. It reconnects whenever the lab was away.
// DashboardTerminalServer.swift lists the messages.
import { labPath } from './address.js';
import { t } from './language.js';

const reconnectDelayMilliseconds = 1000;

export class TerminalConnection {
  #socket;
  #listeners = new Map();
  // Messages sent before the first connection. Later ones are not queued, because they might reach a recreated lab.
  #queue = [];
  #pendingRequests = new Map();
  #lastRequestID = 0;

  constructor() {
    this.on('reply', ({ id, result }) => this.#resolve(id, result));
    this.#connect();
  }

  // Adds a listener for the server's messages of one type, or for 'found' (connected) or 'lost' (disconnected).
  on(type, listener) {
    this.#listeners.set(type, [...this.#listeners.get(type) ?? [], listener]);
  }

  // Returns whether the message was sent or queued.
  send(message) {
    if (this.#socket.readyState === WebSocket.OPEN) this.#socket.send(`${JSON.stringify(message)}\n`);
    else if (this.#queue) this.#queue.push(message);
    else return false;
    return true;
  }

  // Sends a request, and resolves to the result in its reply, or to `{ error }`.
  ask(request) {
    const id = ++this.#lastRequestID;
    return new Promise(resolve => {
      this.#pendingRequests.set(id, resolve);
      if (!this.send({ ...request, id })) this.#fail(id);
    });
  }

  #connect() {
    const decoder = new TextDecoder();
    let partialLine = '';
    this.#socket = new WebSocket(new URL(`${labPath}desk`, location.href).href.replace(/^http/, 'ws'));
    this.#socket.binaryType = 'arraybuffer';
    this.#socket.onopen = () => {
      this.#emit('found');
      for (const message of this.#queue ?? []) this.send(message);
      this.#queue = null;
    };
    this.#socket.onmessage = ({ data }) => {
      const lines = (partialLine + decoder.decode(data, { stream: true })).split('\n');
      partialLine = lines.pop();
      for (const message of lines.map(line => JSON.parse(line))) this.#emit(message.is, message);
    };
    this.#socket.onclose = () => {
      this.#queue = null;
      for (const id of this.#pendingRequests.keys()) this.#fail(id);
      this.#emit('lost');
      setTimeout(() => this.#connect(), reconnectDelayMilliseconds);
    };
  }

  #emit(type, message) {
    for (const listener of this.#listeners.get(type) ?? []) listener(message);
  }

  #resolve(id, result) {
    this.#pendingRequests.get(id)?.(result);
    this.#pendingRequests.delete(id);
  }

  #fail(id) {
    this.#resolve(id, { error: t('The lab does not answer. Try again when it is back.') });
  }
}
