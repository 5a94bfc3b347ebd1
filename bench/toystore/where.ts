import { globSync, mkdtempSync } from 'node:fs';
import path from 'node:path';
import { must } from 'holdfast/std';
import { type CpuProfileSummary, summarizeCpuProfile } from '../measure/profile.ts';
import { wrk } from '../measure/programs.ts';
import { orderWrkScriptPath } from './orders.ts';
import { profilingClientCount, profilingRunSeconds } from './settings.ts';
import { cpuTimesOf, startToystore } from './store.ts';

export interface BusiestProcessProfile {
  readonly part: string;
  readonly profile: CpuProfileSummary;
}

/**
 * Profiles the busiest process under order load. It starts a separate toy store, because profiling slows the
 * process down.
 */
export async function profileBusiestProcess(folder: string): Promise<BusiestProcessProfile> {
  const profiles = mkdtempSync(path.join(folder, 'profiles-'));
  const store = await startToystore(folder, { NODE_OPTIONS: `--cpu-prof --cpu-prof-dir=${profiles}` });
  try {
    const before = await cpuTimesOf(store);
    const load = {
      connections: profilingClientCount,
      seconds: profilingRunSeconds,
      script: orderWrkScriptPath,
    };
    wrk(store.frontEnd.url, load);
    const loadEndMs = performance.now();
    const after = [...(await cpuTimesOf(store))].map(([part, us]) => [part, us - (before.get(part) ?? 0)]);
    const [part] = must(
      (after as [string, number][]).sort(([, one], [, other]) => other - one)[0],
      'a part of the store',
    );
    const leader = must(await store.leader(), 'the leader');
    const busiest = part === 'front end' ? store.frontEnd : part === 'catalog' ? store.catalog : leader;
    const { pid } = busiest;
    await busiest.stop();
    const sinceLoadMs = performance.now() - loadEndMs;
    const [file] = globSync(`${profiles}/*.${pid}.*.cpuprofile`);
    const secondHalfMs = (profilingRunSeconds * 1_000) / 2;
    const profile = summarizeCpuProfile(must(file, 'its profile'), sinceLoadMs + secondHalfMs, sinceLoadMs);
    return { part, profile };
  } finally {
    await store.stop();
  }
}
