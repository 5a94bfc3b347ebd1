/**
 * The records of a DATA_DIR are in that folder, where a start that has lost the variable does not find them.
 * So the data folder notes the place that each service was last given. A backup leaves these notes out.
 */

import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { RecordedPlace } from './places.ts';
import { writeRecordFile } from './write-record.ts';

const fileOf = (dataFolder: string, service: string): string => join(dataFolder, 'last-places', service);

export function readLastPlace(dataFolder: string, service: string): RecordedPlace | undefined {
  try {
    return JSON.parse(readFileSync(fileOf(dataFolder, service), 'utf8')) as RecordedPlace;
  } catch {
    return undefined;
  }
}

/** Notes the place, or with undefined forgets the last one. A read-only data folder keeps no notes. */
export function noteLastPlace(dataFolder: string, service: string, place: RecordedPlace | undefined): void {
  try {
    if (place === undefined) rmSync(fileOf(dataFolder, service), { force: true });
    else writeRecordFile(fileOf(dataFolder, service), JSON.stringify(place));
  } catch {
    // A container's image is often read-only, and its service must still start.
  }
}
