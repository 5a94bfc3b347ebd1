import { readFileSync } from 'node:fs';
import path from 'node:path';

interface CpuProfile {
  readonly nodes: readonly ProfileNode[];
  readonly endTime: number;
  readonly startTime: number;
  readonly samples: readonly number[];
  readonly timeDeltas: readonly number[];
}

interface ProfileNode {
  readonly id: number;
  readonly callFrame: { readonly functionName: string; readonly url: string };
  readonly children?: readonly number[];
}

/** A breakdown of a thread's busy time into fractions, the largest first. */
export interface CpuProfileSummary {
  /** By function, such as `write, src/foundation/host/node/connection.ts`. */
  readonly functions: readonly (readonly [name: string, share: number])[];
  /**
   * By component, such as `src/network/link`, `fastify` or `Node and V8`. Time inside Node is attributed to
   * the calling component.
   */
  readonly parts: readonly (readonly [name: string, share: number])[];
}

const root = path.resolve(import.meta.dirname, '../..');
const runtime = 'Node and V8';

/** Summarizes a profile written by `--cpu-prof`, from `fromMs` to `untilMs` before the process ended. */
export function summarizeCpuProfile(file: string, fromMs: number, untilMs: number): CpuProfileSummary {
  const profile = JSON.parse(readFileSync(file, 'utf8')) as CpuProfile;
  const nodes = new Map(profile.nodes.map((node) => [node.id, node]));
  const parents = new Map(
    profile.nodes.flatMap(({ id, children = [] }) => children.map((child) => [child, id] as const)),
  );
  const functions = new Map<string, number>();
  const parts = new Map<string, number>();
  let atUs = profile.startTime;
  let busyUs = 0;
  for (const [index, id] of profile.samples.entries()) {
    const tookUs = profile.timeDeltas[index] as number;
    const node = nodes.get(id) as ProfileNode;
    atUs += tookUs;
    const beforeEndMs = (profile.endTime - atUs) / 1_000;
    const isAsked = beforeEndMs <= fromMs && beforeEndMs >= untilMs;
    if (!isAsked || node.callFrame.functionName === '(idle)') continue;
    busyUs += tookUs;
    add(functions, nameOf(node), tookUs);
    let caller: ProfileNode | undefined = node;
    while (caller !== undefined && partOf(caller) === runtime)
      caller = nodes.get(parents.get(caller.id) ?? -1);
    add(parts, caller === undefined ? runtime : partOf(caller), tookUs);
  }
  return { functions: shares(functions, busyUs), parts: shares(parts, busyUs) };
}

function add(to: Map<string, number>, name: string, us: number): void {
  to.set(name, (to.get(name) ?? 0) + us);
}

function shares(times: ReadonlyMap<string, number>, allUs: number): (readonly [string, number])[] {
  return [...times]
    .map(([name, us]) => [name, us / allUs] as const)
    .sort(([, one], [, other]) => other - one);
}

function nameOf({ callFrame: { functionName, url } }: ProfileNode): string {
  const name = functionName === '' ? 'a function without a name' : functionName;
  return url === '' ? name : `${name}, ${fileOf(url)}`;
}

const fileOf = (url: string): string => url.replace(`file://${root}/`, '').replace(/^.*node_modules\//, '');

function partOf({ callFrame: { url } }: ProfileNode): string {
  if (url === '' || url.startsWith('node:')) return runtime;
  const file = fileOf(url);
  const depth = /^(systems|src)\//.test(file) ? 3 : file.startsWith('@') ? 2 : 1;
  return file.split('/').slice(0, depth).join('/');
}
