import type { Instance, InstanceState } from 'holdfast/calls';

/**
 * The lifecycle of an instance, as in a rolling deployment: it starts, is ready, drains and leaves, then
 * returns with a new incarnation, weight and metadata. Each state has a unique version number, so that every
 * observation is unambiguous.
 */
const moments: readonly (InstanceState | 'gone')[] = ['starting', 'ready', 'draining', 'gone'];

/** Instances start in different states, so that all kinds of change are mixed. */
export function initialInstanceVersion(index: number): number {
  return index % (moments.length - 1);
}

export const registryBenchServiceName = 'scaled';

export function instanceStateAtVersion(version: number): InstanceState | 'gone' {
  return moments[version % moments.length] as InstanceState | 'gone';
}

export function incarnationOfVersion(version: number): number {
  return Math.floor(version / moments.length);
}

/** Returns the version at which the incarnation of `version` ends. */
export function lastVersionOfIncarnation(version: number): number {
  return incarnationOfVersion(version) * moments.length + moments.indexOf('gone');
}

/** Returns an instance's registration, of about the same size as a real service's. */
export function registrationAtVersion(version: number, index: number, incarnation: string): Instance {
  const moment = instanceStateAtVersion(version);
  const life = incarnationOfVersion(version);
  return {
    id: `scaled-${String(index).padStart(4, '0')}`,
    incarnation,
    host: '127.0.0.1',
    port: 10_000 + index,
    state: moment === 'gone' ? 'draining' : moment,
    weight: 1 + (life % 5),
    metadata: { life: String(life), release: '2.14.0', commit: '4f1c0a77' },
  };
}

export function instanceIndexOf(id: string): number {
  return Number(id.slice(-4));
}

export function instanceVersionOf(instance: Instance): number {
  return Number(instance.metadata?.life) * moments.length + moments.indexOf(instance.state);
}
