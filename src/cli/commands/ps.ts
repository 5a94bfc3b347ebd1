import type { RunCommand } from '../invocation.ts';
import { processTable } from '../terminal/process-table.ts';
import { findCluster } from './cluster.ts';

export const run: RunCommand = async (invocation) => {
  const { options, out } = invocation;
  const { processes } = await findCluster(invocation).catch((error: unknown) => {
    if (options.json) out.json([]);
    throw error;
  });
  if (options.json) out.json(processes);
  else out.lines(processTable(out, processes, { detailed: true, wallMs: Date.now() }));
};
