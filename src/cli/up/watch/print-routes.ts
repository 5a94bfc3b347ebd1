// Loads the config named on the command line, and sends the gateway's configuration to the parent process. It
// runs as a separate process because `up` cannot import a changed module again.

import { loadTopology } from '../../../operations/topology/index.ts';

const [file = '', ...systems] = process.argv.slice(2);
const loaded = await loadTopology(file, { systems });
if (loaded.ok) await new Promise((resolve) => process.send?.(loaded.topology.gateway, resolve));
else await new Promise((resolve) => process.stderr.write(loaded.lines.join('\n'), resolve));
process.exit(loaded.ok ? 0 : 1);
