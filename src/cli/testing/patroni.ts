import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { enginesFolder, nodesInRole } from '../../operations/engines/index.ts';
import type { TestFolder } from './harness.ts';

/** Waits for a primary and two streaming replicas, and returns the primary's name. */
export async function settledPrimary({ data }: TestFolder): Promise<string> {
  const poll = { timeout: 60_000, interval: 300 };
  await expect.poll(() => nodesInRole(data, 'postgres', 'replica'), poll).toHaveLength(2);
  await expect.poll(() => nodesInRole(data, 'postgres', 'primary'), poll).toHaveLength(1);
  return String(await nodesInRole(data, 'postgres', 'primary'));
}

export const postgresData = ({ data }: TestFolder, node: string): string =>
  join(enginesFolder(data), node, 'data');

export function postmasterPid(folder: TestFolder, node: string): number {
  return Number.parseInt(readFileSync(join(postgresData(folder, node), 'postmaster.pid'), 'utf8'), 10);
}
