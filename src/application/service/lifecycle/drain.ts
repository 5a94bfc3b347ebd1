import type { FastifyInstance } from 'fastify';
import { after, type Clock } from '../../../foundation/host/index.ts';
import { describeError } from '../../../foundation/std/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';
import type { Calls, InstanceState } from '../../../network/calls/index.ts';
import type { ServiceLimits } from '../limits.ts';
import type { LinkRpcServer } from '../links/link-endpoints.ts';
import type { PortListener } from '../port/listener.ts';
import type { RequestIntake } from '../requests/intake.ts';
import type { ServiceTelemetry } from '../telemetry/telemetry.ts';
import type { DrainDeadline } from './drain-deadline.ts';
import type { LazyGrpcServerTransport } from './grpc-transport.ts';
import type { RegistryConnection } from './registration.ts';
import { within } from './waiting.ts';

/** The parts of a running service that a drain must shut down. */
export interface DrainDependencies {
  readonly clock: Clock;
  readonly limits: ServiceLimits;
  /** The port stays open at least this long, for load balancers that do not watch the registry. */
  readonly delayMs: number;
  readonly deadline: DrainDeadline;
  readonly log: Logger;
  readonly listener: PortListener;
  readonly intake: RequestIntake;
  readonly telemetry: ServiceTelemetry;
  readonly grpc: LazyGrpcServerTransport | undefined;
  readonly registry: RegistryConnection;
  readonly app: FastifyInstance;
  readonly linkEndpoints: Pick<LinkRpcServer, 'drain' | 'delivered' | 'close'> | undefined;
  readonly calls: Calls;
  /** Runs the service's own `onDrain` callbacks, unless they have already run. */
  finishWork(): Promise<unknown>;
  setState(state: InstanceState): void;
}

/**
 * Shuts a service down gracefully. It first registers as draining, and refuses new connections only after
 * callers have had time to notice. Requests in flight, and new ones on open connections, may finish until
 * the `deadline`; the rest is aborted. `timeoutMs` bounds the whole drain.
 */
export async function drainService(parts: DrainDependencies, timeoutMs?: number): Promise<void> {
  const { clock, limits, log, listener, intake, grpc, registry } = parts;
  const signalledAtMs = clock.nowMs();
  const endMs = signalledAtMs + (timeoutMs ?? Number.POSITIVE_INFINITY);
  const atMost = (boundMs: number): number => Math.max(0, Math.min(boundMs, endMs - clock.nowMs()));

  listener.startDraining();
  parts.setState('draining');
  log.info('draining', { under_way: inFlight(parts) });
  // A process whose parent has died does not wait for callers to notice the drain, and spends its time on the
  // requests in flight.
  const isOrphan = timeoutMs !== undefined;
  const delay = parts.delayMs > 0 && !isOrphan ? after(clock, parts.delayMs) : undefined;
  if (registry.isAnnounced && !isOrphan) {
    const { known, stop } = registry.watchersKnow();
    await within(clock, limits.drainToldMs, known);
    await attempt(log, within(clock, limits.closeTimeoutMs, stop()));
    await after(clock, limits.drainNoticeMs);
  }
  if (delay !== undefined) await delay;

  const closed = listener.close(isOrphan ? 0 : limits.drainQuietMs);
  grpc?.stopAccepting();
  const ending = parts.finishWork();
  parts.linkEndpoints?.drain();

  const closedAtMs = clock.nowMs();
  const waitMs = atMost(parts.deadline.fix(signalledAtMs, closedAtMs) - closedAtMs);
  const isDone = await waitForRequests(parts, waitMs, finished(parts, Promise.all([closed, ending])));
  // The warning is logged only if requests are in flight, because closing idle connections loses nothing.
  if (!isDone && inFlight(parts) > 0) log.warn('cut off', { under_way: inFlight(parts) });
  grpc?.destroy();
  listener.destroy();
  await within(clock, atMost(limits.closeTimeoutMs), closed);

  await attempt(log, within(clock, atMost(limits.closeTimeoutMs), registry.withdraw()));
  const ended = Promise.all([
    parts.app.close(),
    parts.linkEndpoints?.close(),
    parts.calls.close(),
    registry.close(),
  ]);
  await attempt(log, within(clock, atMost(limits.closeTimeoutMs), ended));
  intake.close();
  log.info('stopped');
  await parts.telemetry.close(atMost(limits.telemetryFlushMs));
}

/**
 * Resolves to whether `finishing` ended within `waitMs`. Streams and gRPC calls declare no timeout and may
 * never end, so they are cut off after `limits.drainTimeoutMs`.
 */
async function waitForRequests(
  { clock, limits, listener, grpc }: DrainDependencies,
  waitMs: number,
  finishing: Promise<void>,
): Promise<boolean> {
  if (waitMs <= limits.drainTimeoutMs) return within(clock, waitMs, finishing);
  if (await within(clock, limits.drainTimeoutMs, finishing)) return true;

  listener.destroyStreams();
  grpc?.destroy();
  return within(clock, waitMs - limits.drainTimeoutMs, finishing);
}

function inFlight({ intake, grpc, listener }: DrainDependencies): number {
  return intake.inFlight + (grpc?.inFlight ?? 0) + listener.inFlight;
}

/**
 * Waits for all connections to close, for handlers that outlive their callers, and for the responses on
 * binary link connections to be delivered.
 */
async function finished(
  { intake, grpc, linkEndpoints }: DrainDependencies,
  closed: Promise<unknown>,
): Promise<void> {
  await closed;
  await new Promise<void>((resolve) => intake.whenIdle(resolve));
  if (grpc !== undefined) await new Promise<void>((resolve) => grpc.whenIdle(resolve));
  await linkEndpoints?.delivered();
}

/** A failure to stop one part must not prevent stopping the others. */
async function attempt(log: Logger, work: Promise<boolean>): Promise<void> {
  try {
    if (!(await work)) log.warn('cut off', { error: 'The service did not close in time.' });
  } catch (error) {
    log.error({ status: 'error', error: `The service did not close cleanly: ${describeError(error)}` });
  }
}
