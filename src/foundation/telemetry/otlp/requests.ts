import { readFileSync } from 'node:fs';
import type { Attributes } from '../metrics/metric.ts';
import type { OtlpSignal } from './target.ts';
import { attributesJson } from './values.ts';

/** The envelope around each signal's records: their resource and instrumentation scope. */
const forms = {
  traces: ['resourceSpans', 'scopeSpans', 'spans'],
  metrics: ['resourceMetrics', 'scopeMetrics', 'metrics'],
  logs: ['resourceLogs', 'scopeLogs', 'logRecords'],
} as const;

const manifest = readFileSync(new URL('../../../../package.json', import.meta.url), 'utf8');
const scope = JSON.stringify({ name: 'holdfast', version: JSON.parse(manifest).version });

/**
 * Returns an OTLP request as pieces of text. Each row is a comma-separated list of JSON records. The pieces
 * are not joined, because they are sent as bytes, and joining would allocate a half-megabyte string for
 * nothing.
 */
export function otlpRequestChunks(
  signal: OtlpSignal,
  attributes: Attributes,
  rows: readonly string[],
): string[] {
  const [ofResources, ofScopes, all] = forms[signal];
  const resource = `{"attributes":${attributesJson(attributes)}}`;
  const start = `{"${ofResources}":[{"resource":${resource},"${ofScopes}":[{"scope":${scope},"${all}":[`;
  return [start, ...rows.flatMap((row, index) => (index === 0 ? [row] : [',', row])), ']}]}]}'];
}
