// Loads the config named on the command line, and sends the gateway's configuration to the parent process. It
// runs as a separate process because `up` cannot import a changed module again.

import { parseArgs } from 'node:util';
import { loadTopology } from '../../../operations/topology/index.ts';
import { configContentsOf } from './config-contents.ts';

const { values, positionals } = parseArgs({
  options: { processes: { type: 'boolean' } },
  allowPositionals: true,
});
// The flag tells that the running `up` expects this message.
if (!values.processes) throw new Error('Stop holdfast up, and start it again.');

const [file = '', ...systems] = positionals;
const loaded = await loadTopology(file, { systems });
if (loaded.ok) {
  const contents = configContentsOf(loaded.topology);
  await new Promise((resolve) => process.send?.(contents, resolve));
} else {
  await new Promise((resolve) => process.stderr.write(loaded.lines.join('\n'), resolve));
}
process.exit(loaded.ok ? 0 : 1);
