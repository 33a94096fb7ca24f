// Translates the events of the feed by their kind.
import { koreanEventMessages } from './korean-events.js';
import { language } from './language.js';

// Returns the text of an event or a note in the page's language, or in English if its kind has no translation.
export function eventText({ text, message }) {
  return language() === 'ko' && koreanEventMessages[message?.kind] ? koreanEventArgument(message) : text;
}

function koreanEventArgument(value) {
  if (Array.isArray(value)) return value.map(koreanEventArgument).join(', ');
  if (typeof value !== 'object') return value;
  return koreanEventMessages[value.kind].replace(/\{(\w+)\}/g, (_, name) => koreanEventArgument(value.arguments[name]));
}
