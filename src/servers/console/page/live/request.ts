/** Sends a request to the console server. Throws an Error with the message of an error response. */
export async function request<Body>(path: string, body?: unknown): Promise<Body> {
  let response: Response;
  try {
    response = await fetch(path, {
      method: body === undefined ? 'GET' : 'POST',
      ...(body === undefined
        ? {}
        : { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }),
    });
  } catch {
    throw new Error('The console is not responding. Is holdfast up still running?');
  }
  const data = (await response.json().catch(() => ({}))) as Body & {
    readonly error?: { readonly message?: string };
  };
  if (response.ok) return data;
  throw new Error(data.error?.message ?? `The console responded with status ${response.status}.`);
}
