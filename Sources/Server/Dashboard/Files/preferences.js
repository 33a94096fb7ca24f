// The header's switches for the language and the colour scheme.
import { el, patch } from './dom.js';
import { iconButton } from './icons.js';
import { addKorean, language, onLanguageChange, setLanguage, t } from './language.js';
import { loadSetting, saveSetting } from './settings.js';

addKorean({ 'Dark theme': '어두운 테마' });

// Applies the saved colour scheme, and returns an element with both switches, which keeps itself up to date.
export function preferenceSwitches() {
  const switches = el('span', { class: 'bar' });
  const systemIsDark = matchMedia('(prefers-color-scheme: dark)');
  let scheme = loadSetting('swarmlab-scheme');

  function render() {
    const isDark = scheme ? scheme === 'dark' : systemIsDark.matches;
    const [code, name] = language() === 'ko' ? ['en', 'English'] : ['ko', '한국어'];
    document.documentElement.classList.toggle('dark', isDark);
    document.documentElement.classList.toggle('light', !isDark);
    patch(switches,
      el('button', { class: 'quiet', lang: code, onclick: () => setLanguage(code) }, name),
      iconButton('moon', t('Dark theme'), () => choose(isDark ? 'light' : 'dark'), { 'aria-pressed': String(isDark) }));
  }

  function choose(newScheme) {
    scheme = newScheme;
    saveSetting('swarmlab-scheme', scheme);
    render();
  }

  systemIsDark.addEventListener('change', render);
  onLanguageChange(render);
  render();
  return switches;
}
