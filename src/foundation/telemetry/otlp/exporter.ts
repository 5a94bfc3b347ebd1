import { alignedPeriodMs, type Host, type Timer } from '../../host/index.ts';
import type { ExportSettings } from '../environment.ts';
import { limits } from '../limits.ts';
import type { Meter } from '../metrics/meter.ts';
import type { Attributes } from '../metrics/metric.ts';
import type { LogRecord } from '../record.ts';
import type { Span } from '../traces/span.ts';
import { BatchProcessor, type BatchSendResult } from './batch-processor.ts';
import type { OtlpEndpoint, OtlpPostResult } from './endpoint.ts';
import { logRecordJson } from './logs.ts';
import { type OtlpExportTarget, type OtlpSignal, otlpSignalUrlOf } from './target.ts';
import { spanJson } from './traces.ts';

export interface OtlpExporterOptions {
  readonly host: Pick<Host, 'clock' | 'random'>;
  readonly settings: ExportSettings;
  readonly meter: Meter;
  /** The resource attributes. They are read at export time, when the service has its port. */
  readonly resource: () => Attributes;
  /** Called when a backend refuses telemetry or stays unreachable, at most once a minute for each signal. */
  readonly warn?: ((message: string) => void) | undefined;
}

interface Batch {
  readonly key: string;
  readonly resource: Attributes;
}

interface Channel {
  readonly target: OtlpExportTarget;
  readonly endpoint: OtlpEndpoint;
  /** Retryable failures in a row. */
  failures: number;
  quietUntilMs: number;
}

type Wire = typeof import('./wire.ts');

/**
 * Exports a service's telemetry to an OTLP endpoint. The transport is loaded with the first batch, so that it
 * does not delay start-up. @internal
 */
export class Exporter {
  readonly #spans: BatchProcessor<() => Span> | undefined;
  readonly #logs: BatchProcessor<LogRecord> | undefined;
  readonly #options: OtlpExporterOptions;
  readonly #startedAtMs: number;
  readonly #channels = new Map<OtlpSignal, Channel>();
  #wire: Promise<Wire> | undefined;
  #timer: Timer | undefined;
  #isClosed = false;

  static loadTransport(): Promise<Wire> {
    return import('./wire.ts');
  }

  constructor(options: OtlpExporterOptions) {
    this.#options = options;
    const { host, settings, meter } = options;
    this.#startedAtMs = host.clock.wallMs();
    if (settings.traces) this.#spans = this.#processor('traces', (make) => spanJson(make()));
    if (settings.logs) this.#logs = this.#processor('logs', logRecordJson);
    if (settings.metrics) this.#sendMetricsLater();
    const info = {
      name: 'holdfast.telemetry.records',
      unit: '{record}',
      description: 'Spans and log records, by what became of them.',
    };
    meter.total(info, ['holdfast.signal', 'holdfast.outcome'], (report) => {
      for (const [signal, processor] of Object.entries({ spans: this.#spans, logs: this.#logs })) {
        if (processor === undefined) continue;
        for (const outcome of ['taken', 'dropped', 'refused'] as const) {
          report(processor[outcome], signal, outcome);
        }
      }
    });
  }

  /** Adds a span, which is built lazily when it is serialised. Undefined if traces are not exported. */
  get addSpan(): ((make: () => Span) => void) | undefined {
    const processor = this.#spans;
    return processor && ((make) => processor.add(make));
  }

  /** Adds a log record. Undefined if logs are not exported. */
  get addLog(): ((record: LogRecord) => void) | undefined {
    const processor = this.#logs;
    return processor && ((record) => processor.add(record));
  }

  /** Flushes the remaining telemetry within the given time. */
  async close(withinMs: number): Promise<void> {
    this.#timer?.cancel();
    this.#isClosed = true;
    const late = Promise.withResolvers<void>();
    const timer = this.#options.host.clock.setTimer(withinMs, late.resolve);
    const metrics = this.#options.settings.metrics ? this.#sendMetrics() : undefined;
    const records = [this.#spans, this.#logs].map((processor) => processor?.close(late.promise));
    await Promise.all([Promise.race([metrics, late.promise]), ...records]);
    timer.cancel();
    await this.#wire?.catch(() => undefined);
    await Promise.all([...this.#channels.values()].map(({ endpoint }) => endpoint.close()));
  }

  #sendMetricsLater(): void {
    const { host, settings } = this.#options;
    this.#timer = host.clock.setTimer(alignedPeriodMs(host.clock, settings.metricsEveryMs), async () => {
      await this.#sendMetrics();
      if (!this.#isClosed) this.#sendMetricsLater();
    });
  }

  /** Metrics are cumulative, so the next export makes up for a lost one. */
  async #sendMetrics(): Promise<void> {
    const { host, meter } = this.#options;
    const times = { startedAtMs: this.#startedAtMs, nowMs: host.clock.wallMs() };
    const make = ({ metricsJson }: Wire): string[] => [metricsJson(meter.collect(), times)];
    await this.#post('metrics', make).catch(() => undefined);
  }

  #processor<Item>(signal: OtlpSignal, textOf: (record: Item) => string): BatchProcessor<Item> {
    // A resent batch must have the same bytes, even if the resource attributes changed in between.
    let batch: Batch | undefined;
    return new BatchProcessor({
      ...this.#options.host,
      textOf,
      send: (rows, key) => {
        if (batch?.key !== key) batch = { key, resource: { ...this.#options.resource() } };
        return this.#post(signal, () => rows, batch);
      },
    });
  }

  async #post(
    signal: OtlpSignal,
    make: (wire: Wire) => readonly string[],
    batch?: Batch,
  ): Promise<BatchSendResult> {
    const { settings, resource } = this.#options;
    this.#wire ??= Exporter.loadTransport();
    const wire = await this.#wire;
    let channel = this.#channels.get(signal);
    if (channel === undefined) {
      const { targets, endpoint, headers } = settings;
      const target = targets?.[signal] ?? { url: otlpSignalUrlOf(endpoint, signal), headers };
      channel = { target, endpoint: new wire.OtlpEndpoint(target), failures: 0, quietUntilMs: 0 };
      this.#channels.set(signal, channel);
    }
    const pieces = wire.otlpRequestChunks(signal, batch?.resource ?? resource(), make(wire));
    const posted = await channel.endpoint.post(pieces, batch?.key);
    this.#report(signal, channel, posted);
    return posted;
  }

  /** Rate-limited: the warning is a log record itself, and may be refused in turn. */
  #report(signal: OtlpSignal, channel: Channel, { outcome, problem }: OtlpPostResult): void {
    const { host, warn } = this.#options;
    channel.failures = outcome === 'later' ? channel.failures + 1 : 0;
    if (outcome === 'later' && (this.#isClosed || channel.failures <= limits.exportFailuresQuietMax))
      return;
    if (problem === undefined || host.clock.nowMs() < channel.quietUntilMs) return;
    channel.quietUntilMs = host.clock.nowMs() + limits.exportWarningEveryMs;
    const { origin, pathname } = new URL(channel.target.url);
    warn?.(`Exporting ${signal} to ${origin}${pathname} failed: ${problem}`);
  }
}
