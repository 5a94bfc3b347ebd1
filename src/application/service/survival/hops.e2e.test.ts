import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ServiceChainFixture } from './testing/chain.ts';
import { printScenarioResults, waitUntil } from './testing/figures.ts';
import type { ServiceChainProtocol, TestHttpMethod } from './testing/work-service.ts';

/** A generous timeout, so that the counts do not depend on how busy the machine is. */
const timeoutMs = 8_000;
const requests = 10;
/** The timeout of a call that inherits no deadline. */
const defaultTimeoutMs = 1_000;
/** How late a starved process may notice a deadline. D never responds, so nothing else ends the work. */
const toleranceMs = 5_000;
const hops = ['a', 'b', 'c'] as const;

let chain: ServiceChainFixture;

beforeAll(async () => {
  chain = await ServiceChainFixture.start();
}, 90_000);

afterAll(() => chain?.close());

describe.each(['http', 'grpc'] as const)('A -> B -> C -> D over %s', (via) => {
  it('a call chain succeeds with one attempt per hop', async () => {
    const { id, status } = await chain.ask({ method: 'GET', via, how: 'ok', timeoutMs });
    expect(status).toBe(200);
    expect(chain.attempts(id)).toEqual({ a: 1, b: 1, c: 1, d: 1 });
  });

  it('adds retries across hops instead of multiplying them when D fails', async () => {
    const seen = [];
    for (let number = 0; number < requests; number++) {
      const { id, status } = await chain.ask({ method: 'GET', via, how: 'fail', timeoutMs });
      expect(status).toBe(500);
      seen.push(chain.attempts(id));
    }
    for (const { a, b, c, d } of seen) {
      expect(a).toBe(1);
      expect(b).toBeLessThanOrEqual(3);
      expect(c).toBeLessThanOrEqual(5);
      expect(d).toBeLessThanOrEqual(7);
    }
    const most = Math.max(...seen.map(({ d }) => d));
    // Retries did occur, so the bounds above are meaningful.
    expect(most).toBeGreaterThan(3);
    printScenarioResults(`three hops over ${via}, the last service failing`, {
      requests,
      'seen by it for one of them': `at most ${most}`,
    });
  });

  it('executes a POST once when D fails', async () => {
    for (let number = 0; number < requests; number++) {
      const { id, status } = await chain.ask({ method: 'POST', via, how: 'fail', timeoutMs });
      expect(status).toBe(500);
      expect(chain.attempts(id)).toEqual({ a: 1, b: 1, c: 1, d: 1 });
    }
  });

  it.each(['GET', 'POST'] as const)('passes the remaining time of a %s to every hop', async (method) => {
    const { id } = await chain.ask({ method, via, how: 'ok', timeoutMs });
    const remaining = [...hops, 'd'].map((hop) => chain.notes('seen', hop, id)[0]?.remainingMs ?? 0);
    expect(remaining[0]).toBeLessThanOrEqual(timeoutMs);
    for (const [index, ms] of remaining.slice(1).entries()) expect(ms).toBeLessThan(remaining[index] ?? 0);
    // A hop that ignored the deadline would pass on its default timeout.
    expect(remaining.at(-1)).toBeGreaterThan(defaultTimeoutMs);
    printScenarioResults(`three hops over ${via}, a ${method} with ${timeoutMs} ms`, {
      'remaining at A, B, C, D': remaining.map((ms) => ms.toFixed(1)).join(' > '),
    });
  });

  it.each(['GET', 'POST'] as const)('stops a %s at every hop by its deadline', async (method) => {
    const { id, allowedMs, startedAtMs, endedAtMs, code, status } = await expireAtD(method, via);

    // Either the client timed out, or A did just before, because timeouts travel as whole milliseconds.
    expect(['deadline_exceeded', 504]).toContain(code ?? status);
    const tookMs = endedAtMs - startedAtMs;
    expect(tookMs).toBeGreaterThan(allowedMs - 20);
    expect(tookMs).toBeLessThan(allowedMs + toleranceMs);
    const ends = hops.flatMap((hop) => chain.notes('ended', hop, id));
    const codes = ends.map(({ code }) => code);
    if (method === 'POST') expect(codes).toEqual(Array(3).fill('deadline_exceeded'));
    const lastMs = Math.max(...[...ends, ...chain.notes('gone', 'd', id)].map(({ atMs }) => atMs));
    expect(lastMs - endedAtMs).toBeLessThan(toleranceMs);
    printScenarioResults(`three hops over ${via}, a ${method} with ${allowedMs} ms`, {
      'the client ended after': `${Math.round(tookMs)} ms`,
      'the last of the hops': `${Math.round(lastMs - endedAtMs)} ms after it`,
      'seen by D': chain.attempts(id).d,
    });
  });
});

describe('services that do not propagate the attempt header', () => {
  it('multiply their retries across hops', async () => {
    const { id } = await chain.ask({ method: 'GET', via: 'forgetful', how: 'fail', timeoutMs });
    const { d } = chain.attempts(id);
    expect(d).toBeGreaterThan(7);
    printScenarioResults('three hops without the header', { 'seen by D for one request': d });
  });
});

/**
 * Lets a request expire while D holds it, and waits until all work for it has stopped. On a busy machine a
 * short deadline passes before the request reaches D, so the deadline is doubled until it does not.
 */
async function expireAtD(method: TestHttpMethod, via: ServiceChainProtocol) {
  for (let allowedMs = 300; allowedMs < 2 * timeoutMs; allowedMs *= 2) {
    const asked = await chain.ask({ method, via, how: 'dawdle', timeoutMs: allowedMs });
    const hasReachedD = chain.attempts(asked.id).d > 0;
    await waitUntil(() => isOver(asked.id), 'every hop has stopped working');
    if (hasReachedD) return { ...asked, allowedMs };
  }
  throw new Error('No request reached D before its deadline.');
}

/**
 * Whether all work for the request has stopped: the calls of services A, B and C have ended, and D's callers
 * have disconnected.
 */
function isOver(id: string): boolean {
  const count = (what: 'seen' | 'ended' | 'gone', service: string) => chain.notes(what, service, id).length;
  return (
    hops.every((hop) => count('ended', hop) === count('seen', hop)) &&
    count('gone', 'd') === count('seen', 'd')
  );
}
