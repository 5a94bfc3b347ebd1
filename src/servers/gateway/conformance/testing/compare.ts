import { httpConformanceCases } from './cases/index.ts';
import { startGatewayUnderTest, startRecordingUpstream } from './gateway-subject.ts';
import { startHaproxy, startNginx } from './peers.ts';
import { type ObservedHttpOutcome, sendConformanceProbe } from './probe.ts';

/**
 * Sends every conformance case to the gateway, nginx and HAProxy, and prints the cases in which their
 * responses differ: `node src/servers/gateway/conformance/testing/compare.ts`. It needs both programs.
 */
const upstream = await startRecordingUpstream();
const subjects = [await startGatewayUnderTest(), await startNginx(upstream), await startHaproxy(upstream)];
const groups: Readonly<Record<string, string[]>> = {
  'All three differ': [],
  'Only the gateway differs': [],
  'Only a peer differs': [],
};
for (const { rule, name, sent } of httpConformanceCases) {
  const told: string[] = [];
  for (const subject of subjects) told.push(inShort(await sendConformanceProbe(subject, sent)));
  const [gateway, nginx, haproxy] = told;
  const kinds = new Set(told).size;
  if (kinds === 1) continue;
  const group = kinds === 3 ? 0 : nginx === haproxy ? 1 : 2;
  Object.values(groups)[group]?.push(`| ${[rule, name, gateway, nginx, haproxy].join(' | ')} |`);
}
for (const [title, rows] of Object.entries(groups)) {
  const table = ['| RFC | request | gateway | nginx | HAProxy |', '|---|---|---|---|---|', ...rows];
  console.log(`\n${title}: ${rows.length} of ${httpConformanceCases.length}\n\n${table.join('\n')}`);
}
for (const subject of subjects) await subject.stop();
await upstream.stop();

/** Summarises an outcome: whether the request reached the upstream, or else the status. */
function inShort({ status, heard }: ObservedHttpOutcome): string {
  const [first] = status;
  return heard.length > 0 ? 'passes it on' : String(first ?? 'closes');
}
