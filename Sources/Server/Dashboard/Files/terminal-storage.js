// Keeps the terminals across a reload. The storage belongs to the tab, so the next user of a shared computer does not
// see them.
import { labPath } from './address.js';

const terminalStorageKey = 'swarmlab-terminals';
// The characters to keep of each screen. If the browser's quota is exceeded, the next smaller length is tried.
const storedScreenLengths = [200_000, 20_000, 2_000];

// Returns what was saved for this lab, or null.
export function loadTerminals() {
  try {
    const stored = JSON.parse(sessionStorage.getItem(terminalStorageKey));
    return stored?.labPath === labPath ? stored : null;
  } catch {
    return null;
  }
}

// `makeSnapshot` takes the greatest length of a screen.
export function saveTerminals(makeSnapshot) {
  for (const length of storedScreenLengths) {
    const text = JSON.stringify({ labPath, ...makeSnapshot(length) });
    try {
      sessionStorage.setItem(terminalStorageKey, text);
      return;
    } catch {
      // If no length fits, or the browser has no storage, the terminals are empty after a reload.
    }
  }
}
