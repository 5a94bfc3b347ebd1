import { defineService } from '../../../application/service/index.ts';
import { simulate } from '../../../operations/scenario/index.ts';

/** Runs `handler` in a route of a simulated service for each seed, and returns what it responded. */
export async function runHandlerInSimulatedService(handler, options = {}) {
  const seen = [];
  const http = (app, context) => void app.get('/', async () => ({ value: await handler(context) }));
  await simulate({
    services: [defineService({ name: 'a', http }), ...(options.beside ?? [])],
    instances: 1,
    faults: [],
    seeds: 1,
    async workload({ request }) {
      const body = (await request('a', { path: '/', timeoutMs: 600_000, idempotent: false })).json();
      seen.push('error' in body ? body : body.value);
    },
    invariant: () => true,
    ...options,
  });
  return seen;
}
