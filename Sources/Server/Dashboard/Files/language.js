// The language of the page's own labels: English or Korean. The English text is the key of its translation.
import { loadSetting, saveSetting } from './settings.js';

const languageStorageKey = 'swarmlab-language';
const koreanTranslations = new Map();
const languageListeners = [];
let isLanguageChosen = loadSetting(languageStorageKey) !== null;
let currentLanguage = initialLanguage();
document.documentElement.lang = currentLanguage;

// Returns 'en' or 'ko'.
export const language = () => currentLanguage;

// Whether the language was chosen, rather than taken from the browser.
export const hasChosenLanguage = () => isLanguageChosen;

// Translates a label and fills in its placeholders: t('Kill {node}', { node: 'worker1' }).
export function t(english, values = {}) {
  const template = (currentLanguage === 'ko' && koreanTranslations.get(english)) || english;
  return template.replace(/\{(\w+)\}/g, (placeholder, name) => values[name] ?? placeholder);
}

export function addKorean(translations) {
  for (const [english, korean] of Object.entries(translations)) koreanTranslations.set(english, korean);
}

export function onLanguageChange(listener) {
  languageListeners.push(listener);
}

export function setLanguage(code) {
  isLanguageChosen = true;
  if (code === currentLanguage) return;
  currentLanguage = code;
  document.documentElement.lang = code;
  saveSetting(languageStorageKey, code);
  for (const listener of languageListeners) listener(code);
}

function initialLanguage() {
  const preferred = loadSetting(languageStorageKey) ?? navigator.language;
  return preferred.split('-')[0] === 'ko' ? 'ko' : 'en';
}
