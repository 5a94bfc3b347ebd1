import type { Connection, ConnectionHandlers, Host } from 'holdfast/host';
import type { Prng } from 'holdfast/std';
import type { SimulatedInstanceBehaviour } from './behaviour.ts';
import { simulatedUpstreamPort } from './directory.ts';
import { formatSimulatedResponse, parseSimulatedRequest, type SimulatedRequest } from './exchange.ts';

/** The parts of the run that an instance uses. */
export interface SimulatedInstanceContext {
  readonly prng: Prng;
  readonly poisonResets: boolean;
  temperOf(name: string): SimulatedInstanceBehaviour;
  executed(request: SimulatedRequest): void;
}

type Reply = (status: number, retryAfterMs?: number) => void;

/** Runs one instance of the service, which responds according to its current behaviour. */
export function runSimulatedInstance(name: string, host: Host, run: SimulatedInstanceContext): void {
  const accept = (connection: Connection): ConnectionHandlers => {
    let request = '';
    if (run.temperOf(name).kind === 'shutting') connection.destroy();
    return {
      received: (bytes) => {
        request += Buffer.from(bytes).toString();
        if (request.endsWith('\n')) treat(name, host, run, connection, parseSimulatedRequest(request));
      },
      closed: () => {},
    };
  };
  host.network.listen({ host: '0.0.0.0', port: simulatedUpstreamPort }, accept, () => {});
}

function treat(
  name: string,
  host: Host,
  run: SimulatedInstanceContext,
  connection: Connection,
  request: SimulatedRequest,
): void {
  const behaviour = run.temperOf(name);
  const reply: Reply = (status, retryAfterMs) => answer(host, connection, request, status, retryAfterMs);
  if (isRefused(behaviour, run.prng, reply)) return;
  run.executed(request);
  if (behaviour.kind === 'silent') return;
  if (behaviour.kind === 'resetting' || (request.isPoison && run.poisonResets)) {
    connection.destroy();
    return;
  }
  const isBad = request.isPoison || fails(behaviour, host, run.prng);
  const latencyMs = behaviour.kind === 'slow' ? 400 : behaviour.latencyMs;
  if (isBad && behaviour.kind !== 'failing') reply(500);
  else host.clock.setTimer(latencyMs, () => reply(isBad ? 500 : 200));
}

/** Whether the instance refuses the request without executing it. */
function isRefused({ kind }: SimulatedInstanceBehaviour, prng: Prng, reply: Reply): boolean {
  if (kind === 'busy') reply(503);
  else if (kind === 'busy-for-long') reply(503, 100 + prng.below(3_000));
  else if (kind === 'limiting') reply(429);
  else return false;
  return true;
}

function fails(
  { kind, failureShare, periodMs }: SimulatedInstanceBehaviour,
  host: Host,
  prng: Prng,
): boolean {
  if (kind === 'flaky') return prng.chance(failureShare);
  if (kind === 'flapping') return Math.floor(host.clock.nowMs() / periodMs) % 2 === 0;
  return kind === 'failing' || kind === 'fast-failing';
}

/** A successful streaming response has a head, and ends some time later. */
function answer(
  host: Host,
  connection: Connection,
  { isStreamed }: SimulatedRequest,
  status: number,
  retryAfterMs: number | undefined,
): void {
  if (status !== 200 || !isStreamed) {
    connection.write(Buffer.from(formatSimulatedResponse(status, retryAfterMs)));
    return;
  }
  connection.write(Buffer.from('head\n'));
  host.clock.setTimer(30, () => connection.write(Buffer.from(formatSimulatedResponse(status))));
}
