import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { enableTypeScript } from '../../foundation/typescript/index.ts';
import { describeImportFailure, shown } from './import-failure.ts';
import { type Problem, pathText } from './problem.ts';
import { checkTopology, type ResolveOptions } from './resolve.ts';
import type { Topology } from './topology.ts';

/** @internal */
export type LoadedTopology =
  | { readonly ok: true; readonly topology: Topology }
  /**
   * Each line gives `file:line:column`, the problem and the remedy. `asked` means that the config is valid
   * but lacks the requested systems.
   */
  | { readonly ok: false; readonly asked?: boolean; readonly lines: readonly string[] };

/**
 * Reads, validates and resolves a config file. Locations are shown relative to the folder `from`.
 * @internal
 */
export async function loadTopology(
  file: string,
  options: ResolveOptions & { readonly from?: string | undefined } = {},
): Promise<LoadedTopology> {
  const from = options.from ?? process.cwd();
  enableTypeScript();

  let config: unknown;
  try {
    config = (await import(pathToFileURL(file).href)).default;
  } catch (error) {
    return { ok: false, lines: [await describeImportFailure(file, error, from)] };
  }
  if (config === undefined) {
    const hint = 'write `export default defineConfig({ systems: [...] })`';
    return { ok: false, lines: [`${shown(file, from)}: has no default export: ${hint}`] };
  }

  const resolution = checkTopology(config, options);
  if (!resolution.ok) {
    const { problems } = resolution;
    if (problems.every((problem) => problem.asked)) {
      return { ok: false, asked: true, lines: problems.map(({ message }) => message) };
    }
    return { ok: false, lines: await describeProblems(file, problems, from) };
  }

  const { systems, processes } = resolution.topology;
  const missing = new Map<string, Problem>();
  for (const { service, main, program } of processes) {
    const module = program?.module;
    const entry = module === undefined ? fileURLToPath(main) : resolve(dirname(file), module);
    if (existsSync(entry)) continue;
    const index = systems.findIndex(({ services }) => services.includes(service));
    const inSystem = index < 0 ? [service, 'main'] : ['systems', index, 'services', service, 'main'];
    const path = module === undefined ? inSystem : ['services', service, 'module'];
    missing.set(service, { path, message: `there is no file ${shown(entry, from)}` });
  }

  if (missing.size === 0) return resolution;
  return { ok: false, lines: await describeProblems(file, [...missing.values()], from) };
}

/** Returns one line for each problem, with its position in the source as far as that can be found. */
async function describeProblems(
  file: string,
  problems: readonly Problem[],
  from: string,
): Promise<string[]> {
  // The parser is loaded only on errors, because it costs start-up time.
  const { locateConfigPathInSource } = await import('./locate.ts');
  return problems.map(({ path, atKey, message }) => {
    const place = locateConfigPathInSource(file, path, atKey);
    const at = place.position === undefined ? '' : `:${place.position.line}:${place.position.column}`;
    const what = pathText(place.path);
    return `${shown(place.file, from)}${at} ${what === '' ? '' : `${what}: `}${message}`;
  });
}
