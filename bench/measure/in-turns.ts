import { must } from 'holdfast/std';
import type { Child } from './child.ts';
import { type WrkOptions, wrkInTurns } from './programs.ts';
import type { Sample } from './rounds.ts';

export const turnMs = 50;

/** Loads each server in short turns, so that all see the same machine. Throws if a request fails. */
export async function sampleInTurns(
  servers: readonly Child[],
  path: string,
  load: WrkOptions,
): Promise<Sample[]> {
  const before = servers.map((server) => ({ server, cpuUs: server.cpuUs() }));
  const urls = servers.map(({ port }) => `http://127.0.0.1:${port}${path}`);
  const results = await wrkInTurns(urls, { ...load, turnMs });
  return before.map(({ server, cpuUs }, index) => {
    const { perS, requests, errors } = must(results[index], 'a result of each');
    if (errors > 0) throw new Error(`${errors} requests failed.`);
    return { perS, cpuUs: (server.cpuUs() - cpuUs) / requests };
  });
}

/** Returns the samples of all rounds, by the name of the server. */
export async function roundsInTurns(
  servers: Readonly<Record<string, Child>>,
  rounds: number,
  path: string,
  load: WrkOptions,
): Promise<Map<string, Sample[]>> {
  const all: Sample[][] = [];
  for (let round = 0; round < rounds; round++)
    all.push(await sampleInTurns(Object.values(servers), path, load));
  return new Map(
    Object.keys(servers).map((name, index) => [name, all.map((round) => must(round[index], 'a sample'))]),
  );
}
