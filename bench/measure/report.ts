import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import path from 'node:path';
import type { ThroughputSummaryRow } from './rounds.ts';

const folder = path.resolve(import.meta.dirname, '../results');

/**
 * Prints a result and writes it to bench/results/<name>.md: figures, targets, method, machine. A comparison
 * with a former release is only printed.
 */
export function writeBenchmarkReport(
  name: string,
  sections: { title: string; lines: readonly string[] }[],
): void {
  const text = [`# ${name}`, ''];
  for (const { title, lines } of sections) text.push(`## ${title}`, '', ...lines, '');
  text.push('## Machine', '', machine(), '');
  console.log(`\n${text.join('\n')}`);
  if (process.env.BASELINE !== undefined) return;

  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, `${name}.md`), text.join('\n'));
  console.log(`Written to bench/results/${name}.md`);
}

export function formatThroughputTable(rows: readonly ThroughputSummaryRow[], reference: string): string[] {
  return [
    `| | requests/s | CPU us/request | throughput / ${reference} | CPU / ${reference} |`,
    '|---|---:|---:|---:|---:|',
    ...rows.map(
      (row) =>
        `| ${row.name} | ${Math.round(row.perS).toLocaleString('en')} | ${row.cpuUs.toFixed(1)} ` +
        `| ${row.ratio.toFixed(2)} | ${row.cpuRatio.toFixed(2)} |`,
    ),
  ];
}

/** Formats one line of a report's summary. */
export const formatFigure = (label: string, value: string): string => `- ${label}: ${value}`;

function machine(): string {
  const commit = execFileSync('git', ['rev-parse', '--short', 'HEAD'], { encoding: 'utf8' }).trim();
  const [cpu] = cpus();
  const day = new Date().toISOString().slice(0, 10);
  const processors = `${cpus().length} x ${cpu?.model ?? 'unknown'}`;
  return (
    `${day}, commit ${commit} or the change after it, Node ${process.versions.node}, ` +
    `${processors}, shared. ` +
    'Only the ratios mean anything.'
  );
}
