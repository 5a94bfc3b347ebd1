import { readFileSync } from 'node:fs';
import type { Attributes } from '../metrics/metric.ts';
import { attributesText } from './values.ts';

/** What comes around records: whose they are, and who made them, in OpenTelemetry's words the scope. */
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
 * A request of OTLP, in pieces. Each row: the texts of some records' JSON, with commas between. They are not
 * put together here: a text of half a megabyte is made in vain when bytes are sent.
 */
export function requestPieces(path: Path, attributes: Attributes, rows: readonly string[]): string[] {
  const [ofResources, ofScopes, all] = forms[path];
  const resource = `{"attributes":${attributesText(attributes)}}`;
  const start = `{"${ofResources}":[{"resource":${resource},"${ofScopes}":[{"scope":${scope},"${all}":[`;
  return [start, ...rows.flatMap((row, index) => (index === 0 ? [row] : [',', row])), ']}]}]}'];
}
