import type { ReceivedRequest, Simulated } from 'holdfast/testing';

export const provider = 'https://provider.example.com';

/** An outside API that accepts every request. */
export const externals = { [provider]: () => Response.json({ ok: true }) };

/** The requests that took effect: like a payment provider, it ignores a repeated `Idempotency-Key`. */
export function effectsOf({ received }: Pick<Simulated, 'received'>): ReceivedRequest[] {
  const byKey = received(provider).map(
    (request, index) => [request.headers['idempotency-key'] ?? index, request] as const,
  );
  return [...new Map(byKey).values()];
}
