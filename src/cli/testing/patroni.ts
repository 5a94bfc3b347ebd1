import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { databaseEnginesFolder, databaseNodesInRole } from '../../operations/engines/index.ts';
import type { TestFolder } from './harness.ts';

/** Waits for a primary and two streaming replicas, and returns the primary's name. */
export async function waitForPostgresPrimary({ data }: TestFolder): Promise<string> {
  const poll = { interval: 300 };
  await expect.poll(() => databaseNodesInRole(data, 'postgres', 'replica'), poll).toHaveLength(2);
  await expect.poll(() => databaseNodesInRole(data, 'postgres', 'primary'), poll).toHaveLength(1);
  return String(await databaseNodesInRole(data, 'postgres', 'primary'));
}

export const postgresDataFolder = ({ data }: TestFolder, node: string): string =>
  join(databaseEnginesFolder(data), node, 'data');

export function postmasterPid(folder: TestFolder, node: string): number {
  return Number.parseInt(
    readFileSync(join(postgresDataFolder(folder, node), 'postmaster.pid'), 'utf8'),
    10,
  );
}
