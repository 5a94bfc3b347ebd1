/**
 * The records of a DATA_DIR are in that folder, where a start that has lost the variable does not find them.
 * So the data folder notes the location that each service was last given. A backup leaves these notes out.
 */

import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { DatabaseLocation } from './core/record.ts';
import { writeRecordFile } from './write-record.ts';

const fileOf = (dataFolder: string, service: string): string => join(dataFolder, 'last-places', service);

export function readLastLocation(dataFolder: string, service: string): DatabaseLocation | undefined {
  try {
    return JSON.parse(readFileSync(fileOf(dataFolder, service), 'utf8')) as DatabaseLocation;
  } catch {
    return undefined;
  }
}

/** Notes the location, or with undefined forgets the last one. A read-only data folder keeps no notes. */
export function noteLastLocation(
  dataFolder: string,
  service: string,
  location: DatabaseLocation | undefined,
): void {
  try {
    if (location === undefined) rmSync(fileOf(dataFolder, service), { force: true });
    else writeRecordFile(fileOf(dataFolder, service), JSON.stringify(location));
  } catch {
    // A container's image is often read-only, and its service must still start.
  }
}
