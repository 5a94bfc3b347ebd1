import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { DrillReport } from '../../operations/control/index.ts';
import { limits } from './limits.ts';

/** The fields of a drill report that the report list shows. */
export type DrillReportSummary = Pick<
  DrillReport,
  'drill' | 'system' | 'startedAt' | 'ok' | 'operations' | 'errors' | 'longestStallMs'
>;

/** The last report of each drill and system, the latest first. */
export function listDrillReports(folder: string | undefined): readonly DrillReportSummary[] {
  if (folder === undefined) return [];
  return namesIn(folder)
    .slice(0, limits.reportsMax)
    .flatMap((name): DrillReportSummary[] => {
      try {
        const report = JSON.parse(readFileSync(path.join(folder, name), 'utf8')) as DrillReport;
        const { drill, system, startedAt, ok, operations, errors, longestStallMs } = report;
        if (typeof startedAt !== 'string') return [];
        return [{ drill, system, startedAt, ok, operations, errors, longestStallMs }];
      } catch {
        // The file is partly written, or is not a report.
        return [];
      }
    })
    .toSorted((a, b) => b.startedAt.localeCompare(a.startedAt));
}

/** `name`: `toystore-kill.html`, or the same as JSON. Throws `not_found`. */
export function readDrillReport(folder: string | undefined, name: string): string {
  const file = path.join(folder ?? '', name);
  const isName = /^[a-z0-9-]+\.(html|json)$/.test(name);
  const size = isName && folder !== undefined ? statSync(file, { throwIfNoEntry: false })?.size : undefined;
  if (size === undefined || size > limits.reportBytesMax)
    throw new HoldfastError('not_found', `There is no report ${name}.`);
  return readFileSync(file, 'utf8');
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder).filter((name) => name.endsWith('.json'));
  } catch {
    return [];
  }
}
