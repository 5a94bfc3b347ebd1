import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { TypedService } from '../../application/api/index.ts';
import type { ServiceDefinition } from '../../application/service/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import { type AnyConfig, loadTopology, resolveTopology } from '../../operations/topology/index.ts';
import type { MultiServiceProcessOptions } from './process.ts';

/** A config, the path or URL of its file, or a list of services that get the default routes. */
export type ProjectConfigSource = AnyConfig | string | URL | readonly ServiceDefinition[];

type Project = Pick<MultiServiceProcessOptions, 'topology' | 'folder' | 'definitions'>;

/** The paths in a config that is given as an object are relative to `folder`. */
export async function openProject(source: ProjectConfigSource, folder = process.cwd()): Promise<Project> {
  if (typeof source === 'string' || source instanceof URL) {
    const file = resolve(folder, source instanceof URL ? fileURLToPath(source) : source);
    const loaded = await loadTopology(file, { isServed: true });
    if (loaded.ok) return { topology: loaded.topology, folder: dirname(file) };
    throw new HoldfastError('invalid_argument', loaded.lines.join('\n'));
  }
  if (!Array.isArray(source))
    return { topology: resolveTopology(source as AnyConfig, { isServed: true }), folder };

  const listed = source as readonly (ServiceDefinition & Partial<TypedService>)[];
  const services = Object.fromEntries(listed.map(({ name, api }) => [name, { module: name, api }]));
  const definitions = new Map(listed.map((definition) => [definition.name, definition]));
  return { topology: resolveTopology({ services } as AnyConfig), folder, definitions };
}
