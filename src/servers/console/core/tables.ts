import { must } from '../../../foundation/std/index.ts';
import type { EndpointState, UpstreamState } from '../../../network/calls/index.ts';
import type { ProcessStatusRow } from '../../../operations/control/index.ts';
import { HistogramAccumulator } from '../../collector/core/distribution.ts';
import { limits } from '../limits.ts';
import type {
  ConsoleTables,
  InstanceRow,
  ServiceCallTrafficRow,
  ServiceMetricsRow,
  TrafficStats,
  UpstreamInstanceWarning,
} from '../wire.ts';
import type { InstanceMetricsDelta, MetricsSnapshot } from './metrics-snapshot.ts';
import { isPlatformServer, serviceNamesOf } from './services.ts';

/** The key of the row that totals all services, except the platform's own servers. */
const all = '*';

/** The last scrape of an instance, and its activity since the previous one. */
export interface MetricsScrape {
  /** Identifies the scraped process: the metrics of a dead process do not apply to its successor. */
  readonly pid: number | string | null;
  readonly atMs: number;
  /** Undefined where there are no metrics. */
  readonly snapshot: MetricsSnapshot | undefined;
  /** The instance's activity since the previous scrape. Undefined for the first scrape. */
  readonly done: InstanceMetricsDelta | undefined;
  readonly upstreams: readonly UpstreamState[];
}

/** Distinguishes the successive processes of an instance. */
export const processIdentityOf = ({ pid, incarnation }: ProcessStatusRow): MetricsScrape['pid'] =>
  incarnation ?? pid;

/**
 * Builds the console's tables from the process list of `holdfast up`, each instance's metrics, and the
 * upstream state that each caller's load balancer reports. Stale scrapes are ignored.
 */
export function buildConsoleTables(
  processes: readonly ProcessStatusRow[],
  scrapes: ReadonlyMap<string, MetricsScrape>,
  oldestMs: number,
): Omit<ConsoleTables, 'marks'> {
  const fresh = new Map(
    processes.flatMap((row) => {
      const { instance, state } = row;
      const scrape = scrapes.get(instance);
      const isUsable =
        scrape !== undefined && scrape.pid === processIdentityOf(row) && scrape.atMs >= oldestMs;
      return isUsable && state !== 'paused' ? [[instance, scrape] as const] : [];
    }),
  );
  const callerViews = callerViewsIn(fresh);
  const edges = edgesOf(processes, scrapes, fresh);
  const services = [all, ...serviceNamesOf(processes)].map((service) => {
    const own = processes.filter((row) =>
      service === all ? !isPlatformServer(row) : row.service === service,
    );
    const done = own.flatMap(({ instance }) => fresh.get(instance)?.done ?? []);
    const incoming = edges.filter((edge) => service === all || edge.service === service);
    const traffic = done.length > 0 ? trafficOf(done) : trafficSeenBy(incoming);
    return {
      service,
      ...traffic,
      shedPerS: round(sum(done.map(({ shed, forMs }) => (shed * 1e3) / forMs))),
    };
  });
  return {
    instances: Object.fromEntries(
      processes.map((row) => [row.instance, instanceRow(row, fresh.get(row.instance), callerViews)]),
    ),
    services: Object.fromEntries(services.map((row): [string, ServiceMetricsRow] => [row.service, row])),
    edges: Object.fromEntries(edges.map((edge) => [`${edge.caller}>${edge.service}`, edge])),
  };
}

interface CallerView {
  readonly caller: string;
  readonly atMs: number;
  readonly inFlightMax: number;
  readonly endpoint: EndpointState;
}

/** Groups by instance the state that each caller's load balancer reports about that instance. */
function callerViewsIn(
  scrapes: ReadonlyMap<string, MetricsScrape>,
): ReadonlyMap<string, readonly CallerView[]> {
  const views = [...scrapes].flatMap(([caller, { atMs, upstreams }]) =>
    upstreams.flatMap(({ inFlightMax, instances }) =>
      instances.map((endpoint) => ({ caller, atMs, inFlightMax, endpoint })),
    ),
  );
  return Map.groupBy(views, ({ endpoint }) => endpoint.id);
}

function instanceRow(
  row: ProcessStatusRow,
  scrape: MetricsScrape | undefined,
  callerViews: ReadonlyMap<string, readonly CallerView[]>,
): InstanceRow {
  const { done, snapshot } = scrape ?? {};
  const seen = callerViews.get(row.instance) ?? [];
  const latencies = seen.map(({ endpoint }) => endpoint.latencyMs);
  return {
    ...row,
    isSilent: scrape === undefined,
    traffic: done === undefined ? null : trafficOf([done]),
    shedPerS: done === undefined ? 0 : round((done.shed * 1_000) / done.forMs),
    inFlight: sum(seen.map(({ endpoint }) => endpoint.inFlight + endpoint.streams)),
    inFlightMax: sum(seen.map(({ inFlightMax }) => inFlightMax)),
    latencyMs: latencies.length === 0 ? null : round(Math.max(...latencies)),
    doubts: seen.flatMap((each) => concernIn(each) ?? []).slice(0, limits.doubtsMax),
    cpu: done === undefined ? null : round((done.cpuS * 1_000) / done.forMs),
    memoryBytes: snapshot?.memoryBytes == null ? null : round(snapshot.memoryBytes),
    loopDelayMs: snapshot?.loopDelayMs == null ? null : round(snapshot.loopDelayMs),
    protocol: snapshot?.protocol ?? {},
  };
}

function concernIn({ caller, atMs, endpoint }: CallerView): UpstreamInstanceWarning | undefined {
  const { use, breaker, why, nextProbeInMs, inFlight } = endpoint;
  if (use === 'preferred' || use === 'reserve') return undefined;
  const isExpired = use === 'ejected' && nextProbeInMs === 0 && inFlight === 0;
  // The time is rounded to half a second, so that the row does not change at every poll.
  const probeAtMs =
    nextProbeInMs === undefined || isExpired ? null : Math.round((atMs + nextProbeInMs) / 500) * 500;
  return {
    caller,
    use,
    breaker,
    why: why.replace(/^gets no new calls: |; (the next probe goes|tried again) in .*$/g, ''),
    probeAtMs,
    isExpired,
  };
}

/** The calls from one process to a service, or to one instance that it addresses by name. */
interface CallSource {
  readonly caller: string;
  readonly service: string;
  readonly scrape: MetricsScrape;
  readonly upstream: UpstreamState;
  readonly isFresh: boolean;
}

/**
 * Builds the traffic rows for calls between services. A caller that is down keeps its rows, with no traffic,
 * since it will call again once it restarts.
 */
function edgesOf(
  processes: readonly ProcessStatusRow[],
  scrapes: ReadonlyMap<string, MetricsScrape>,
  fresh: ReadonlyMap<string, MetricsScrape>,
): ServiceCallTrafficRow[] {
  const services = new Map(processes.map(({ instance, service }) => [instance, service]));
  const sources = processes.flatMap(({ instance, service: caller }) => {
    const scrape = scrapes.get(instance);
    if (scrape === undefined) return [];
    return scrape.upstreams.map((upstream): CallSource => {
      const service = services.get(upstream.service) ?? upstream.service;
      return { caller, service, scrape, upstream, isFresh: fresh.has(instance) };
    });
  });
  return [...Map.groupBy(sources, ({ caller, service }) => `${caller}>${service}`).values()].map(edgeOf);
}

function edgeOf(all: readonly CallSource[]): ServiceCallTrafficRow {
  const { caller, service } = must(all[0], 'a caller');
  const sources = all.filter(({ isFresh }) => isFresh);
  const upstreams = sources.map(({ upstream }) => upstream);
  const made = sources.flatMap(({ scrape: { done }, upstream }) => {
    const calls = done?.calls.get(upstream.service);
    return done === undefined || calls === undefined ? [] : [{ ...calls, forMs: done.forMs }];
  });
  const retries = sources.map(({ scrape: { done }, upstream }) =>
    done === undefined ? 0 : ((done.retries.get(upstream.service) ?? 0) * 1_000) / done.forMs,
  );
  return {
    caller,
    service,
    ...trafficOf(made),
    queued: sum(upstreams.map(({ queued }) => queued)),
    retriesLeft: upstreams.length === 0 ? null : Math.min(...upstreams.map((each) => each.retriesLeft)),
    retriesPerS: round(sum(retries)),
  };
}

/** Sums the traffic of several instances. */
function trafficOf(
  done: readonly Pick<InstanceMetricsDelta, 'durations' | 'errors' | 'forMs'>[],
): TrafficStats {
  const durations = new HistogramAccumulator();
  for (const each of done) durations.add(each.durations, 1_000 / each.forMs);
  return {
    perS: round(durations.count),
    errorsPerS: round(sum(done.map(({ errors, forMs }) => (errors * 1_000) / forMs))),
    p50Ms: inMs(durations.quantile(0.5)),
    p99Ms: inMs(durations.quantile(0.99)),
  };
}

/** Estimates the traffic of a service without metrics from what its callers observed. */
function trafficSeenBy(
  edges: readonly ServiceCallTrafficRow[],
): Omit<ServiceMetricsRow, 'service' | 'shedPerS'> {
  const slowest = edges.flatMap(({ p99Ms }) => p99Ms ?? []);
  return {
    perS: edges.length === 0 ? null : round(sum(edges.map(({ perS }) => perS))),
    errorsPerS: round(sum(edges.map(({ errorsPerS }) => errorsPerS))),
    p50Ms: null,
    p99Ms: slowest.length === 0 ? null : Math.max(...slowest),
  };
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
const round = (value: number): number => Number(value.toPrecision(3));
const inMs = (seconds: number | undefined): number | null =>
  seconds === undefined || Number.isNaN(seconds) ? null : round(seconds * 1_000);
