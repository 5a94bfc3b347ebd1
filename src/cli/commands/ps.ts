import type { CliCommandHandler } from '../invocation.ts';
import { formatProcessTable } from '../terminal/process-table.ts';
import { findRunningCluster } from './cluster.ts';

export const runPsCommand: CliCommandHandler = async (invocation) => {
  const { options, out } = invocation;
  const { processes } = await findRunningCluster(invocation).catch((error: unknown) => {
    if (options.json) out.json([]);
    throw error;
  });
  if (options.json) out.json(processes);
  else out.lines(formatProcessTable(out, processes, { detailed: true, wallMs: Date.now() }));
};
