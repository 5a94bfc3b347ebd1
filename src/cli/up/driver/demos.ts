import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describeError } from '../../../foundation/std/index.ts';
import { loadShowcase } from '../../../operations/control/index.ts';
import type { DemoContext, ShowcaseContext, Topology } from '../../../operations/topology/index.ts';

export interface DemoDataLoadContext extends DemoContext {
  readonly dataFolder: string;
  /** Whether `up` is shutting down, in which case failures are not reported. */
  isStopping(): boolean;
  reportFailure(line: string): void;
}

/**
 * Loads each system's demo data. If that fails or is interrupted, the next start resumes it. Once it has
 * completed it never runs again, so that users' changes are kept. Returns a line for each demo that has a
 * login.
 */
export async function loadDemoDataOfSystems(
  systems: Topology['systems'],
  surroundings: DemoDataLoadContext,
): Promise<string[]> {
  const { dataFolder, addressOf, clusterKey, print, isStopping, reportFailure } = surroundings;
  for (const { name, demo } of systems) {
    const mark = markOf(dataFolder, name);
    if (demo === undefined || existsSync(mark)) continue;
    try {
      const login = await demo({ addressOf, clusterKey, print });
      mkdirSync(dirname(mark), { recursive: true });
      writeFileSync(mark, typeof login === 'string' ? login : '');
    } catch (error) {
      if (isStopping()) break;
      const why = describeError(error);
      reportFailure(
        `The demo data of ${name} is incomplete, and the next start resumes loading it: ${why}`,
      );
    }
  }

  return systems.flatMap(({ name }) => {
    const mark = markOf(dataFolder, name);
    const login = existsSync(mark) ? readFileSync(mark, 'utf8') : '';
    return login === '' ? [] : `Sign in to ${name} as ${login}`;
  });
}

/** Returns the ways into the demos, for a topology that has no console to show them. */
export async function demoTerminalLines(
  systems: Topology['systems'],
  context: ShowcaseContext,
): Promise<string[]> {
  const lines: string[] = [];
  for (const { name, demo, showcase } of systems) {
    if (demo === undefined || showcase === undefined) continue;
    try {
      const shown = (await loadShowcase(showcase.href)).demo;
      lines.push(...((await shown?.terminalLines(context)) ?? []));
    } catch (error) {
      lines.push(`The demo of ${name} did not respond: ${describeError(error)}`);
    }
  }
  return lines;
}

/**
 * Returns the path of the marker file for a completed demo. It is stored beside the demo data, so that both
 * are removed together. It cannot clash with a service's folder, whose name has no dots.
 */
const markOf = (dataFolder: string, system: string): string =>
  join(dataFolder, 'data', `${system}.demo-complete`);
