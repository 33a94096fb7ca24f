// JSON requests to the dashboard's server.

// Sends a GET, or a POST if there is a body. Never throws: a failure is `{ status, message }`, with status 0 for no response.
export async function requestJSON(path, body) {
  try {
    const answer = await fetch(path, body && { method: 'POST', body: JSON.stringify(body) });
    const { status, ok } = answer;
    const content = await answer.json().catch(() => ({ message: `The server returned HTTP status ${status}.` }));
    return ok ? content : { status, ...content };
  } catch {
    return { status: 0, message: 'The server does not answer.' };
  }
}

export const delay = milliseconds => new Promise(resolve => setTimeout(resolve, milliseconds));
