import { must } from 'holdfast/std';
import type { MeasuredProcess } from './child.ts';
import { runWrkInterleaved, type WrkOptions } from './programs.ts';
import type { ThroughputSample } from './rounds.ts';

export const interleavedLoadSliceMs = 50;

/**
 * Puts each server under load in short alternating intervals, so that all run under the same machine
 * conditions. Throws if a request fails.
 */
export async function sampleServersInterleaved(
  servers: readonly MeasuredProcess[],
  path: string,
  load: WrkOptions,
): Promise<ThroughputSample[]> {
  const before = servers.map((server) => ({ server, cpuUs: server.cpuUs() }));
  const urls = servers.map(({ port }) => `http://127.0.0.1:${port}${path}`);
  const results = await runWrkInterleaved(urls, { ...load, turnMs: interleavedLoadSliceMs });
  return before.map(({ server, cpuUs }, index) => {
    const { perS, requests, errors } = must(results[index], 'a result of each');
    if (errors > 0) throw new Error(`${errors} requests failed.`);
    return { perS, cpuUs: (server.cpuUs() - cpuUs) / requests };
  });
}

/** Returns the samples of all rounds, by the name of the server. */
export async function runInterleavedRounds(
  servers: Readonly<Record<string, MeasuredProcess>>,
  rounds: number,
  path: string,
  load: WrkOptions,
): Promise<Map<string, ThroughputSample[]>> {
  const all: ThroughputSample[][] = [];
  for (let round = 0; round < rounds; round++)
    all.push(await sampleServersInterleaved(Object.values(servers), path, load));
  return new Map(
    Object.keys(servers).map((name, index) => [name, all.map((round) => must(round[index], 'a sample'))]),
  );
}
