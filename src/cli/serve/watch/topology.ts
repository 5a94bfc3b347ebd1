import type { Topology } from '../../../operations/topology/index.ts';

/** Leaves out `deploy.env`, as `up` does. It may name a database that unfinished code must not touch. */
export function forDevelopment(topology: Topology): Topology {
  return { ...topology, processes: topology.processes.map(({ deploy: _, ...spec }) => spec) };
}

/** The data is where `up` keeps it, whatever these variables say. */
export const ignoredDataVariables = { DATA_DIR: undefined, HOLDFAST_DATA: undefined };
