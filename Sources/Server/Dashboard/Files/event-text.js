// Translates the sentences of the event feed, which the lab writes in English.
import { koreanEventPhrases, koreanEventSentences } from './korean-events.js';
import { language } from './language.js';

const eventSentenceRules = compileEventTemplates(koreanEventSentences);
const eventPhraseRules = compileEventTemplates(koreanEventPhrases);

export const eventText = event => translateSentence(event.text);

// Returns a sentence in the page's language, or unchanged if no template matches it.
export function translateSentence(english) {
  return language() === 'ko' ? applyEventRules(eventSentenceRules, english) : english;
}

function compileEventTemplates(templates) {
  return Object.entries(templates).map(([english, korean]) => {
    const source = english.replace(/[.()]/g, '\\$&')
      .replace(/\{(\w+)\}/g, (_, name) => `(?<${name}>${/^(text|phrase|list)/.test(name) ? '.+?' : '\\S+'})`);
    return { pattern: new RegExp(`^${source}$`, 's'), korean };
  });
}

function applyEventRules(rules, english) {
  const rule = rules.find(({ pattern }) => pattern.test(english));
  if (!rule) return english;
  const values = rule.pattern.exec(english).groups;
  const translatePhrase = phrase => applyEventRules(eventPhraseRules, phrase);
  return rule.korean.replace(/\{(\w+)\}/g, (_, name) => {
    if (name.startsWith('list')) return values[name].split(/, | and /).map(translatePhrase).join(', ');
    return name.startsWith('phrase') ? translatePhrase(values[name]) : values[name];
  });
}
