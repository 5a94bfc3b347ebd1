import type { FastifyInstance } from 'fastify';
import type { Host } from '../../../foundation/host/index.ts';
import {
  Exporter,
  type Logger,
  Meter,
  prometheusText,
  prometheusType,
  readTelemetryEnvironment,
  watchRuntime,
} from '../../../foundation/telemetry/index.ts';
import type { Calls, CallsEvent, CallsOptions } from '../../../network/calls/index.ts';
import type { QueryEnded } from '../../../storage/database/index.ts';
import { metricsScraperGuard } from '../access/key.ts';
import type { Colocation } from '../colocation.ts';
import { logUpstreamChanges } from '../outbound/calls.ts';
import { isAlwaysAnswered, metricsPath } from '../paths.ts';
import type { ServiceEnvironment } from '../settings/environment.ts';
import { callMetrics, registerUpstreamMetrics } from './calls.ts';
import { RequestTelemetry } from './requests.ts';
import { RequestTracer } from './tracing.ts';

export interface ServiceTelemetryOptions {
  readonly service: string;
  readonly env: ServiceEnvironment;
  readonly log: Logger;
  readonly host: Host;
  /** The version of the service, if it declares one. */
  readonly version?: string | undefined;
  readonly colocation?: Colocation | undefined;
}

/** The details of a service that are available once it is listening. */
export interface ServiceTelemetrySources {
  readonly instance: string;
  readonly calls: Calls;
  /** The number of HTTP requests and gRPC calls in flight, and the limit on that number. */
  readonly inFlight: () => number;
  readonly inFlightMax: number;
}

/** The telemetry of a running service. */
export class ServiceTelemetry {
  readonly meter = new Meter();
  /** Undefined where telemetry is switched off. */
  readonly requests: RequestTelemetry | undefined;
  readonly #options: ServiceTelemetryOptions;
  readonly #resource: Record<string, string | number | boolean>;
  readonly #tracing: RequestTracer | undefined;
  readonly #exporter: Exporter | undefined;
  #runtime: { stop(): void } | undefined;

  constructor(options: ServiceTelemetryOptions) {
    const { service, version, env, log, host } = options;
    const { isDisabled, resource, problems, exporting, sampling } = readTelemetryEnvironment(env.variables);
    for (const error of problems) log.warn({ error });
    this.#options = options;
    const { meter } = this;
    this.#resource = {
      'service.name': service,
      ...(version === undefined ? {} : { 'service.version': version }),
      ...(env.zone === undefined ? {} : { 'cloud.availability_zone': env.zone }),
      ...resource,
    };
    const requestLog = env.variables.HOLDFAST_LOG_REQUESTS === 'on' ? log : undefined;
    if (isDisabled && requestLog === undefined) return;
    if (!isDisabled && exporting !== undefined) {
      this.#exporter = new Exporter({
        host,
        settings: exporting,
        meter,
        resource: () => this.#resource,
        warn: (error) => log.warn({ error }),
      });
      const { addSpan, addLog } = this.#exporter;
      if (addSpan !== undefined) this.#tracing = new RequestTracer(host.clock, sampling, addSpan);
      if (addLog !== undefined) log.copyTo(addLog);
    }
    this.requests = new RequestTelemetry(meter, () => host.clock.nowMs(), this.#tracing, requestLog);
  }

  /** The observer for this service's calls. Attempts are logged only at the debug level. */
  get callsObserver(): Pick<CallsOptions, 'observe' | 'detail' | 'startTrace'> {
    const { log } = this.#options;
    const logs = (event: CallsEvent): void => logUpstreamChanges(event, log);
    if (this.requests === undefined) {
      return { observe: logs, detail: log.enables('debug') ? 'all' : 'instances' };
    }
    const tracing = this.#tracing;
    const metrics = callMetrics(this.meter);
    const observe = (event: CallsEvent): void => {
      logs(event);
      // Calls to the platform's own endpoints are not counted, because the server does not count them either
      // and both sides' metrics should agree.
      if ('path' in event && isAlwaysAnswered(event.path)) return;
      metrics(event);
      if (event.type === 'call-ended') tracing?.callEnded(event);
    };
    return { observe, detail: 'all', startTrace: tracing?.startOwnTrace };
  }

  /** Receives the queries of this service's database. */
  readonly onQuery = (query: QueryEnded): void => this.#tracing?.queryEnded(query);

  /** GET `/metrics`, in the format of Prometheus. */
  addRoute(app: FastifyInstance): void {
    if (this.requests === undefined) return;
    app.get(metricsPath, { onRequest: metricsScraperGuard(this.#options) }, async (_, reply) => {
      const own = await this.meter.collectAll();
      const metrics = (await this.#options.colocation?.front?.withOthers(own)) ?? own;
      return reply.type(prometheusType).send(prometheusText(metrics, this.#resource));
    });
  }

  /** Starts the observers once the service takes requests, so that they do not delay start-up. */
  started({ instance, calls, inFlight, inFlightMax }: ServiceTelemetrySources): void {
    this.#resource['service.instance.id'] ??= instance;
    if (this.requests === undefined) return;
    const { meter } = this;
    const { colocation } = this.#options;
    const standsForProcess = colocation === undefined || colocation.front !== undefined;
    if (standsForProcess) this.#runtime = watchRuntime(meter);
    registerUpstreamMetrics(meter, calls, this.#options.host.clock);
    const gauge = (name: string, description: string, read: () => number): void =>
      meter.gauge({ name, unit: '{request}', description }, [], (report) => report(read()));
    gauge('http.server.active_requests', 'Requests and gRPC calls that are being handled.', inFlight);
    gauge(
      'holdfast.server.active_requests.max',
      'How many may be, before more are shed.',
      () => inFlightMax,
    );
  }

  /** Flushes the remaining telemetry within the given time. */
  async close(withinMs: number): Promise<void> {
    await this.#exporter?.close(withinMs);
    this.#runtime?.stop();
  }
}
