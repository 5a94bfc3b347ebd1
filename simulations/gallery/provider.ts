import type { ReceivedRequest, Simulated } from 'holdfast/testing';

export const fakeProviderUrl = 'https://provider.example.com';

/** An outside API that accepts every request. */
export const externals = { [fakeProviderUrl]: () => Response.json({ ok: true }) };

/** The requests that took effect: like a payment provider, it ignores a repeated `Idempotency-Key`. */
export function deduplicatedProviderRequests({ received }: Pick<Simulated, 'received'>): ReceivedRequest[] {
  const byKey = received(fakeProviderUrl).map(
    (request, index) => [request.headers['idempotency-key'] ?? index, request] as const,
  );
  return [...new Map(byKey).values()];
}
