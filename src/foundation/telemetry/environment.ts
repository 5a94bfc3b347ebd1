import { limits } from './limits.ts';
import type { Attributes } from './metrics/metric.ts';
import {
  type OtlpExportTarget,
  type OtlpSignal,
  otlpSignals,
  readOtlpExportTarget,
} from './otlp/target.ts';
import { defaultSampling, type SamplerSettings } from './traces/sampler.ts';
import { type EnvironmentVariables, OtelVariables } from './variables.ts';

/**
 * The settings from OpenTelemetry's standard environment variables
 * (https://opentelemetry.io/docs/specs/otel/configuration). @internal
 */
export interface TelemetryEnvironment {
  /** `OTEL_SDK_DISABLED`: nothing is counted or recorded. */
  readonly isDisabled: boolean;
  /** `OTEL_SERVICE_NAME` and `OTEL_RESOURCE_ATTRIBUTES`. */
  readonly resource: Attributes;
  /** The export settings, or undefined if nothing is exported. */
  readonly exporting: ExportSettings | undefined;
  readonly sampling: SamplerSettings;
  /**
   * One sentence for each invalid setting. Such settings are ignored, because telemetry never keeps a service
   * from starting.
   */
  readonly problems: readonly string[];
}

/** @internal */
export interface ExportSettings {
  /** `OTEL_EXPORTER_OTLP_ENDPOINT`: `http://127.0.0.1:4318`. */
  readonly endpoint: string;
  /** `OTEL_EXPORTER_OTLP_HEADERS`. Never log them. */
  readonly headers: Readonly<Record<string, string>>;
  /** Replaces `endpoint` and `headers` for a signal. */
  readonly targets?: { readonly [signal in OtlpSignal]?: OtlpExportTarget | undefined } | undefined;
  /**
   * False for a signal (traces, metrics or logs) that has no endpoint, or whose exporter variable, such as
   * `OTEL_TRACES_EXPORTER`, is `none`.
   */
  readonly traces: boolean;
  readonly metrics: boolean;
  readonly logs: boolean;
  /** `OTEL_METRIC_EXPORT_INTERVAL` */
  readonly metricsEveryMs: number;
}

/** @internal */
export function readTelemetryEnvironment(given: EnvironmentVariables): TelemetryEnvironment {
  const variables = new OtelVariables(given);
  const name = variables.text('OTEL_SERVICE_NAME');
  const isDisabled = variables.choice('OTEL_SDK_DISABLED', ['true', 'false']) === 'true';
  const resource = {
    ...variables.pairs('OTEL_RESOURCE_ATTRIBUTES'),
    ...(name === undefined ? {} : { 'service.name': name }),
  };
  const exporting = exportingIn(variables);
  const sampling = samplingIn(variables);
  // These variables have only one supported value, so they are validated and otherwise unused.
  variables.choice('OTEL_PROPAGATORS', ['tracecontext']);
  variables.choice('OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE', ['cumulative']);
  return { isDisabled, resource, exporting, sampling, problems: isDisabled ? [] : variables.problems() };
}

function exportingIn(variables: OtelVariables): ExportSettings | undefined {
  const [traces, metrics, logs] = otlpSignals.map((signal) => readOtlpExportTarget(variables, signal));
  const metricsEveryMs =
    variables.milliseconds('OTEL_METRIC_EXPORT_INTERVAL', 100) ?? limits.metricsEveryMs;
  const first = traces ?? metrics ?? logs;
  if (first === undefined) return undefined;
  return {
    endpoint: variables.text('OTEL_EXPORTER_OTLP_ENDPOINT') ?? new URL(first.url).origin,
    headers: variables.pairs('OTEL_EXPORTER_OTLP_HEADERS'),
    targets: { traces, metrics, logs },
    traces: traces !== undefined,
    metrics: metrics !== undefined,
    logs: logs !== undefined,
    metricsEveryMs,
  };
}

const samplers = ['always_on', 'always_off', 'traceidratio'];

function samplingIn(variables: OtelVariables): SamplerSettings {
  const name = variables.text('OTEL_TRACES_SAMPLER')?.toLowerCase();
  const argument = variables.text('OTEL_TRACES_SAMPLER_ARG');
  if (name === undefined) return defaultSampling;
  const followsParent = name.startsWith('parentbased_');
  const kind = name.replace('parentbased_', '');
  const ratio = kind === 'always_on' ? 1 : kind === 'always_off' ? 0 : Number(argument ?? 1);
  if (samplers.includes(kind) && ratio >= 0 && ratio <= 1) {
    // An explicit ratio is applied exactly, without the per-second minimum and maximum.
    return { ratio, followsParent, perSMin: 0, perSMax: Number.POSITIVE_INFINITY };
  }
  const known = `one of ${samplers.join(', ')}, or such a one after parentbased_`;
  variables.reject('OTEL_TRACES_SAMPLER', `it must be ${known}, and its _ARG from 0 to 1`);
  return defaultSampling;
}
