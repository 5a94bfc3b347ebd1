import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fillPlaceholders, type LaunchSettings, type Topology } from '../../operations/topology/index.ts';
import { limits } from '../limits.ts';
import { launchProcess } from '../up/driver/launch.ts';
import { assignPorts } from '../up/driver/ports.ts';
import { loopback } from '../up/options.ts';

/**
 * Fills the compile cache for an image: starts one instance of each service in turn, on loopback and with
 * scratch data. A service that cannot start there, for lack of a secret, caches what it has loaded.
 */
export async function warmCompileCache(topology: Topology, workingFolder: string): Promise<void> {
  const firsts = [...Map.groupBy(topology.processes, ({ service }) => service).values()]
    .flatMap(([first]) => first ?? [])
    .filter(({ program }) => program?.command === undefined)
    .map((spec) => ({ ...spec, port: 0 }));
  const placed = await assignPorts(loopback, firsts);
  const dataFolder = mkdtempSync(join(tmpdir(), 'holdfast-warm-'));
  const urlOf = (role: string): string[] =>
    placed.filter((spec) => spec.role === role).map(({ port }) => `http://${loopback}:${port}`);
  const key = randomBytes(16).toString('hex');
  const settings: LaunchSettings = {
    ...{ host: loopback, registries: urlOf('registry'), collector: urlOf('collector')[0], clusterKey: key },
    ...{ faults: false, broken: undefined, dataFolder, gateway: topology.gateway, workingFolder },
    console: () => undefined,
    environment: { ...process.env, CONSOLE_TOKEN: key, LOG_LEVEL: 'silent' },
  };
  const stops: (() => Promise<unknown>)[] = [];
  for (const spec of fillPlaceholders(placed, { host: loopback, dataFolder })) {
    const child = launchProcess(spec, settings);
    for (const stream of [child.stdout, child.stderr]) stream?.resume();
    const timer = setTimeout(() => child.kill('SIGKILL'), limits.databaseStartMs);
    const exited = once(child, 'exit');
    const ready = new Promise<void>((resolve) => {
      child.on('message', (message) => Object(message).state === 'ready' && resolve());
    });
    await Promise.race([ready, exited]);
    const stop = (): Promise<unknown> => {
      child.kill('SIGTERM');
      return exited.finally(() => clearTimeout(timer));
    };
    if (spec.role !== 'registry') await stop();
    else {
      clearTimeout(timer);
      stops.push(stop);
    }
  }
  await Promise.all(stops.map((stop) => stop()));
  rmSync(dataFolder, { recursive: true, force: true });
  // The drivers are loaded here to cache them, since no service has loaded them without PostgreSQL or Redis.
  await Promise.all([import('pg'), import('redis')]);
}
