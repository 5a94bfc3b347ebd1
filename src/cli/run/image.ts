import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Topology } from '../../operations/topology/index.ts';

/** What the official Node image has. */
const basePrograms = ['node', 'npm', 'npx', 'sh', 'bash', 'holdfast'];

/** Returns what would keep the project's image from being built, or a service from starting in it. */
export function imageWarnings(home: string, { processes }: Topology, source = ''): string[] {
  const dockerfile = readFileSync(join(home, 'Dockerfile'), 'utf8');
  const warnings = new Set<string>();
  if (/^(git\+file:|file:(\/|\.\.|[A-Z]:))/.test(source)) {
    warnings.add('The image cannot be built yet: holdfast is installed from a path outside the project.');
    warnings.add(
      'Put the tarball from `npm pack` beside package.json, and run: npm install ./holdfast-*.tgz',
    );
  }
  for (const { service, program } of processes) {
    const name = /^\s*(?:\w+=\S*\s+|exec\s+|cd\s+\S+\s*&&\s*)*([\w.+-]+)(\s|$)/.exec(
      program?.command ?? '',
    )?.[1];
    if (name === undefined || basePrograms.includes(name) || dockerfile.includes(name)) continue;
    if (existsSync(join(home, 'node_modules/.bin', name))) continue;
    warnings.add(`${service} runs ${name}, which the image does not have. Install it in the Dockerfile.`);
  }
  return [...warnings];
}
