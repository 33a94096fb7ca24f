// Moves the lab's key from the address bar into this tab's storage, so that it does not show on a projector.
const keylessPath = '/dashboard';

function takeKey() {
  const given = location.pathname === keylessPath ? null : location.pathname;
  history.replaceState(null, '', keylessPath + location.hash);
  try {
    if (given) sessionStorage.setItem('key', given);
    return sessionStorage.getItem('key');
  } catch {
    return given;
  }
}

// The path that the lab's routes begin with; null in a tab that was never given the key.
export const labPath = takeKey();
