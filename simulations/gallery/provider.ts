import type { ReceivedRequest, Simulated } from 'holdfast/testing';

export const fakeExternalApiUrl = 'https://provider.example.com';

/** An outside API that accepts every request. */
export const externals = { [fakeExternalApiUrl]: () => Response.json({ ok: true }) };

/** The requests that took effect: like a payment provider, it ignores a repeated `Idempotency-Key`. */
export function deduplicatedExternalRequests({ received }: Pick<Simulated, 'received'>): ReceivedRequest[] {
  const byKey = received(fakeExternalApiUrl).map(
    (request, index) => [request.headers['idempotency-key'] ?? index, request] as const,
  );
  return [...new Map(byKey).values()];
}
