export const storeRequestTimeoutMs = 2_000;

/** Returns the body of a 2xx or 404 response, and rejects for any other status. */
export async function requestJson(url: string, body?: object): Promise<Record<string, unknown>> {
  const request = body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) };
  const response = await fetch(url, { ...request, signal: AbortSignal.timeout(storeRequestTimeoutMs) });
  if (!response.ok && response.status !== 404) throw new Error(`${url} answered ${response.status}.`);
  return (await response.json()) as Record<string, unknown>;
}
