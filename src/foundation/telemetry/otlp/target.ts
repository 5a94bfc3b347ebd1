import { readFileSync } from 'node:fs';
import type { OtelVariables } from '../variables.ts';

export const otlpSignals = ['traces', 'metrics', 'logs'] as const;
export type OtlpSignal = (typeof otlpSignals)[number];

/** Where and how one signal is exported (https://opentelemetry.io/docs/specs/otel/protocol/exporter/). */
export interface OtlpExportTarget {
  /** The whole URL, such as `http://127.0.0.1:4318/v1/traces`. */
  readonly url: string;
  /** An `http://` URL stays unencrypted even when the process has mutual TLS. */
  readonly isInsecure?: boolean | undefined;
  /** The request headers. They may hold credentials, so never log them. */
  readonly headers: Readonly<Record<string, string>>;
  /** The OTLP protocol; `http/json` by default. */
  readonly protocol?: 'http/json' | 'http/protobuf' | undefined;
  readonly compression?: 'gzip' | 'none' | undefined;
  readonly timeoutMs?: number | undefined;
  /** The CA, certificate and key, in PEM format. */
  readonly tls?: Readonly<Partial<Record<'ca' | 'cert' | 'key', string>>> | undefined;
}

const tlsOptions = { ca: 'CERTIFICATE', cert: 'CLIENT_CERTIFICATE', key: 'CLIENT_KEY' };

/** Returns undefined if the signal is not exported. A signal's own variable replaces the general one. */
export function readOtlpExportTarget(
  variables: OtelVariables,
  signal: OtlpSignal,
): OtlpExportTarget | undefined {
  const nameOf = (option: string): string => {
    const names = [`OTEL_EXPORTER_OTLP_${signal.toUpperCase()}_${option}`, `OTEL_EXPORTER_OTLP_${option}`];
    return names.filter((name) => variables.text(name) !== undefined)[0] ?? (names[1] as string);
  };
  const tls = Object.entries(tlsOptions).flatMap(([option, name]) => {
    const pem = fileIn(variables, nameOf(name));
    return pem === undefined ? [] : [[option, pem]];
  });
  const options = {
    headers: headersIn(variables, nameOf('HEADERS')),
    protocol: variables.choice(nameOf('PROTOCOL'), ['http/json', 'http/protobuf']),
    compression: variables.choice(nameOf('COMPRESSION'), ['gzip', 'none']),
    timeoutMs: variables.milliseconds(nameOf('TIMEOUT'), 0),
    tls: Object.fromEntries(tls),
    ...(variables.choice(nameOf('INSECURE'), ['true', 'false']) === 'true' && { isInsecure: true }),
  };
  const name = nameOf('ENDPOINT');
  const exporters = exportersOf(variables, signal);
  if (exporters?.includes('otlp') === false) return undefined;
  // The specification's default endpoint is used only if an exporter variable explicitly names `otlp`.
  const endpoint = variables.text(name) ?? (exporters && 'http://localhost:4318');
  if (endpoint === undefined) return undefined;
  if (!/^https?:$/.test(URL.parse(endpoint)?.protocol ?? '')) {
    variables.warn(`${name} must be an address such as http://127.0.0.1:4318: nothing is exported to it.`);
    return undefined;
  }
  const isBase = name === 'OTEL_EXPORTER_OTLP_ENDPOINT';
  return { ...options, url: isBase ? otlpSignalUrlOf(endpoint, signal) : endpoint };
}

export function otlpSignalUrlOf(endpoint: string, signal: OtlpSignal): string {
  const url = new URL(endpoint);
  url.pathname = `${url.pathname.replace(/\/$/, '')}/v1/${signal}`;
  return url.href;
}

function exportersOf(variables: OtelVariables, signal: OtlpSignal): string[] | undefined {
  const name = `OTEL_${signal.toUpperCase()}_EXPORTER`;
  const exporters = variables
    .text(name)
    ?.toLowerCase()
    .split(/\s*,\s*/);
  const others = exporters?.filter((each) => each !== 'otlp' && each !== 'none') ?? [];
  if (others.length > 0)
    variables.warn(`${name}: ${others.join(', ')} is not supported, only otlp or none.`);
  return exporters;
}

function headersIn(variables: OtelVariables, name: string): Record<string, string> {
  const headers = Object.entries(variables.pairs(name));
  if (
    headers.every(([key, value]) => /^[\w!#$%&'*+.^`|~-]+$/.test(key) && /^[\t -~\x80-\xff]*$/.test(value))
  ) {
    return Object.fromEntries(headers.map(([key, value]) => [key.toLowerCase(), value]));
  }
  variables.reject(name, 'it has a character that an HTTP header cannot have');
  return {};
}

function fileIn(variables: OtelVariables, name: string): string | undefined {
  const file = variables.text(name);
  try {
    return file && readFileSync(file, 'utf8');
  } catch (error) {
    return variables.reject(name, `its file cannot be read (${(error as NodeJS.ErrnoException).code})`);
  }
}
