// Loads the config named on the command line, and sends the gateway's configuration to the parent process. It
// runs as a separate process because `up` cannot import a changed module again.

import { loadTopology } from '../../../operations/topology/index.ts';
import type { ConfigContents } from './sources.ts';

// A supervisor of 0.8.0 or earlier gives no flag, and expects the gateway's configuration alone.
const wantsProcesses = process.argv[2] === '--processes';
const [file = '', ...systems] = process.argv.slice(wantsProcesses ? 3 : 2);

const loaded = await loadTopology(file, { systems });
if (loaded.ok) {
  const { gateway, processes } = loaded.topology;
  const contents: ConfigContents = { gateway, processesText: JSON.stringify(processes) };
  await new Promise((resolve) => process.send?.(wantsProcesses ? contents : gateway, resolve));
} else {
  await new Promise((resolve) => process.stderr.write(loaded.lines.join('\n'), resolve));
}
process.exit(loaded.ok ? 0 : 1);
