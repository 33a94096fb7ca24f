// The connection with the lab's desk: lines of JSON over a web socket. TerminalServer.swift lists what is said.
import { labPath } from './address.js';

// Connects, and does so again whenever the lab was away. `on` has a function for each kind of news, and `found` and
// `lost`. Returns `send`, which tells whether it could, and `ask`, which gives the reply.
export function linkDesk(on) {
  let socket;
  // What is said before the first connection waits for it. Later nothing does: it might reach a lab made anew.
  let early = [];
  const send = (wish) => {
    const isOpen = socket.readyState === WebSocket.OPEN;
    if (isOpen) socket.send(`${JSON.stringify(wish)}\n`);
    else early?.push(wish);
    return isOpen;
  };
  const awaited = new Map();
  const unanswered = { error: 'The lab does not answer. Try again when it is back.' };
  let lastID = 0;
  const ask = (wish) => new Promise((resolve) => {
    awaited.set(++lastID, resolve);
    if (!send({ ...wish, id: lastID }) && !early) reply({ id: lastID, result: unanswered });
  });
  const reply = ({ id, result }) => {
    awaited.get(id)?.(result);
    awaited.delete(id);
  };
  const connect = () => {
    const decoder = new TextDecoder();
    let rest = '';
    socket = new WebSocket(new URL(`${labPath}desk`, location.href).href.replace(/^http/, 'ws'));
    socket.binaryType = 'arraybuffer';
    socket.onopen = () => {
      on.found();
      early?.splice(0).forEach(send);
    };
    socket.onmessage = ({ data }) => {
      const lines = (rest + decoder.decode(data, { stream: true })).split('\n');
      rest = lines.pop();
      for (const news of lines.map((line) => JSON.parse(line))) ({ ...on, reply })[news.is](news);
    };
    socket.onclose = () => {
      early = null;
      for (const id of awaited.keys()) reply({ id, result: unanswered });
      on.lost();
      setTimeout(connect, 1000);
    };
  };
  connect();
  return { send, ask };
}
