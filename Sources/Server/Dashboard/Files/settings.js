// Settings that the browser remembers. Where it refuses local storage, they last until the page is reloaded.

export function loadSetting(key) {
  try {
    return localStorage.getItem(key);
  } catch {
    return null;
  }
}

export function saveSetting(key, value) {
  try {
    localStorage.setItem(key, value);
  } catch {
    // The caller still holds the value.
  }
}
