import { createClient } from '@connectrpc/connect';
import { createCalls, fixedDiscovery, instanceAt } from 'holdfast/calls';
import { nodeHost } from 'holdfast/host/node';
import { Agent, type Dispatcher, request } from 'undici';
import { ServiceA } from '../gen/service_a_pb.js';
import { type LoadTestResult, LoadTestResultCounter } from './tally.ts';

/** Sends echo requests through B at a fixed rate, regardless of the responses, until `stop` settles. */
export function runEchoLoadUntil(
  url: string,
  perS: number,
  stop: Promise<unknown>,
): Promise<LoadTestResult> {
  return sendUntil(perS, stop, async (number, dispatcher) => {
    const answer = await request(`${url}?msg=n${number}`, { dispatcher });
    const text = await answer.body.text();
    const expected = `{"service_b":"ok","service_a":{"echo":"n${number}"}}`;
    return answer.statusCode === 200 && text === expected ? undefined : `${answer.statusCode} ${text}`;
  });
}

/**
 * Like `runEchoLoadUntil`, but with POST requests, which must not be retried once sent. The service has no
 * such route, so its 405 proves that the request reached it.
 */
export function runHttpPostLoadUntil(
  url: string,
  perS: number,
  stop: Promise<unknown>,
): Promise<LoadTestResult> {
  return sendUntil(perS, stop, async (_, dispatcher) => {
    const answer = await request(url, { method: 'POST', body: '{}', dispatcher });
    const text = await answer.body.text();
    return answer.statusCode === 405 ? undefined : `POST: ${answer.statusCode} ${text}`;
  });
}

/** Calls A's Echo over gRPC with a client that never retries. */
export async function runGrpcLoadUntil(
  address: string,
  perS: number,
  stop: Promise<unknown>,
): Promise<LoadTestResult> {
  const calls = createCalls({
    host: nodeHost({ faultsAllowed: false }),
    discovery: fixedDiscovery({ a: [instanceAt('a', address)] }),
    policies: { a: { attemptsMax: 1 } },
  });
  const client = createClient(ServiceA, calls.transport('a'));
  const result = await sendUntil(perS, stop, async (number) => {
    const { msg } = await client.echo({ msg: `n${number}` }, { timeoutMs: 5_000 });
    return msg === `{"echo":"n${number}"}` ? undefined : `gRPC: ${msg}`;
  });
  await calls.close();
  return result;
}

/** `ask` resolves to a description of the failure, or to undefined on success. */
async function sendUntil(
  perS: number,
  stop: Promise<unknown>,
  ask: (number: number, dispatcher: Dispatcher) => Promise<string | undefined>,
): Promise<LoadTestResult> {
  const dispatcher = new Agent({ connections: 128 });
  const pending = new Set<Promise<void>>();
  const tally = new LoadTestResultCounter(stop);
  const startedAtMs = performance.now();
  while (tally.isRunning) {
    const due = Math.floor(((performance.now() - startedAtMs) * perS) / 1_000);
    while (tally.sent < due) {
      const each = tally.send((number) => ask(number, dispatcher));
      pending.add(each);
      each.finally(() => pending.delete(each));
    }
    await new Promise((resolve) => setTimeout(resolve, 2));
  }
  await Promise.all(pending);
  await dispatcher.close();
  return tally;
}
