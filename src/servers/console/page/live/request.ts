/** Sends a request to the console server. Throws an Error with the message of an error response. */
export async function fetchConsoleApi<Body>(path: string, body?: unknown): Promise<Body> {
  const post = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  };
  const response = await fetch(path, body === undefined ? {} : post).catch(() => {
    throw new Error('The console is not responding. Is holdfast up still running?');
  });
  const data = await response.json().catch(() => ({}));
  if (response.ok) return data;
  throw new Error(data.error?.message ?? `The console responded with status ${response.status}.`);
}
