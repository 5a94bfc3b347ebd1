import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryProject } from '../../programs/testing/project.ts';
import { forkConfined } from './namespaces.ts';

/** Nothing is virtualized in this worker, so it has the access that an addon would have. */
const workerSource = `import { once } from 'node:events';
  import { writeFile } from 'node:fs/promises';
  import { connect, createServer } from 'node:net';
  import { connectThroughParent } from '${new URL('./connections.ts', import.meta.url)}';
  import { sealRealFiles } from '${new URL('./files.ts', import.meta.url)}';

  const works = (promise) => promise.then(() => true, () => false);
  const address = { host: '127.0.0.1', port: Number(process.env.DECOY_PORT) };
  const ownSocket = process.env.TMPDIR + '/own.sock';
  await once(createServer().listen(ownSocket), 'listening');

  const seen = {
    obstacle: sealRealFiles([process.cwd()], 'reports'),
    inside: await works(writeFile('real.txt', 'changed')),
    outside: await works(writeFile('../real.txt', 'changed')),
    port: await works(once(connect(address), 'connect')),
    socket: await works(once(connect('../decoy.sock'), 'connect')),
    ownSocket: await works(once(connect(ownSocket), 'connect')),
    handedOver: await works(connectThroughParent(address)),
  };
  await writeFile('reports/seen.json', JSON.stringify(seen));
  process.exit();`;

it.runIf(process.platform === 'linux')(
  'keeps native code from real files and servers, but not from the reports',
  async () => {
    const folder = temporaryProject({
      'my app/worker.mjs': workerSource,
      'my app/real.txt': 'real',
      'real.txt': 'real',
      'tmp/a': '',
    });
    const decoys = [{ host: '127.0.0.1', port: 0 }, { path: join(folder, 'decoy.sock') }].map((address) =>
      createServer().listen(address),
    );
    for (const decoy of decoys) onTestFinished(() => void decoy.close());
    await Promise.all(decoys.map((decoy) => once(decoy, 'listening')));

    const cwd = join(folder, 'my app');
    const env = { ...process.env, TMPDIR: join(folder, 'tmp'), DECOY_PORT: decoys[0].address().port };
    await once(forkConfined(pathToFileURL(join(cwd, 'worker.mjs')), { cwd, env, execArgv: [] }), 'exit');

    const read = (path) => readFileSync(join(cwd, path), 'utf8');
    expect(JSON.parse(read('reports/seen.json'))).toEqual({
      inside: true,
      outside: false,
      port: false,
      socket: false,
      ownSocket: true,
      handedOver: true,
    });
    expect([read('real.txt'), read('../real.txt')]).toEqual(['real', 'real']);
  },
);
