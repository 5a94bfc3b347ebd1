import { readFileSync } from 'node:fs';
import type { Attributes } from '../metrics/metric.ts';
import { attributesText } from './values.ts';

/** The envelope around each signal's records: their resource and instrumentation scope. */
const forms = {
  'v1/traces': ['resourceSpans', 'scopeSpans', 'spans'],
  'v1/metrics': ['resourceMetrics', 'scopeMetrics', 'metrics'],
  'v1/logs': ['resourceLogs', 'scopeLogs', 'logRecords'],
} as const;

export type Path = keyof typeof forms;

const scope = JSON.stringify({
  name: 'holdfast',
  version: versionIn(readFileSync(new URL('../../../../package.json', import.meta.url), 'utf8')),
});

function versionIn(manifest: string): string {
  return (JSON.parse(manifest) as { readonly version: string }).version;
}

/**
 * Returns an OTLP request as pieces of text. Each row is a comma-separated list of JSON records. The pieces
 * are not joined, because a half-megabyte string would be wasted when bytes are sent.
 */
export function requestPieces(path: Path, attributes: Attributes, rows: readonly string[]): string[] {
  const [ofResources, ofScopes, all] = forms[path];
  const resource = `{"attributes":${attributesText(attributes)}}`;
  const start = `{"${ofResources}":[{"resource":${resource},"${ofScopes}":[{"scope":${scope},"${all}":[`;
  return [start, ...rows.flatMap((row, index) => (index === 0 ? [row] : [',', row])), ']}]}]}'];
}
