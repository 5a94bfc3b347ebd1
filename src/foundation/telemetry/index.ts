export type {
  ChartPanel,
  ChartRow,
  LineChart,
  Timeline,
  TimelineEvents,
  TimelineSection,
  TimelineSeries,
} from './charts/index.ts';
export { type ExportSettings, readTelemetryEnvironment, type TelemetryEnvironment } from './environment.ts';
export type { LogFields, LogLevel } from './fields.ts';
export { LastingError } from './lasting-error.ts';
export { limits as telemetryLimits } from './limits.ts';
export { createLogger, type LogFormat, type Logger, type LoggerOptions } from './log.ts';
export { durationBounds, Meter, type Reading, type ReportValue } from './metrics/meter.ts';
export type { Attributes, Metric, MetricInfo } from './metrics/metric.ts';
export { prometheusText, prometheusType } from './metrics/prometheus.ts';
export { watchRuntime } from './metrics/runtime.ts';
export type { Counter, Family, Histogram } from './metrics/series.ts';
export { Exporter } from './otlp/exporter.ts';
export type { LogRecord } from './record.ts';
export { PerSecond, Sampler, type SamplerSettings } from './traces/sampler.ts';
export type { Span, SpanKind } from './traces/span.ts';

/** Charts as SVG. Loads the chart module lazily, so that services start without it. */
export const loadCharts = (): Promise<typeof import('./charts/index.ts')> => import('./charts/index.ts');
export { exceptionOf } from './fields.ts';
