// Moves the key from the address bar into this tab's storage, so that it does not show on a projector.
// The key is the last path segment, whatever prefix a class or a reverse proxy adds.
const keylessPath = location.pathname.replace(/[^/]+\/?$/, 'dashboard');

function takeKey() {
  const given = location.pathname === keylessPath ? null : location.pathname;
  try {
    if (given) sessionStorage.setItem(keylessPath, given);
    history.replaceState(null, '', keylessPath + location.hash);
    return sessionStorage.getItem(keylessPath);
  } catch {
    return given;
  }
}

// The prefix of all routes; null in a tab that was never given the key.
export const labPath = takeKey();
