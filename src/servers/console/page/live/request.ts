/** An error response of the console server. */
export class ConsoleApiError extends Error {
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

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

  const { code = 'unknown', message = `The console responded with status ${response.status}.` } =
    data.error ?? {};
  throw new ConsoleApiError(code, message);
}
