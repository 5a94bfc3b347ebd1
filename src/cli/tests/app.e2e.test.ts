import fs from 'node:fs';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterEach, describe, expect, it } from 'vitest';
import { TestFolder, untilExited, watchTimeoutMs } from '../testing/harness.ts';

let folder: TestFolder;
afterEach(() => folder.close());

function project(services, files) {
  const servers = 'registry: { port: 0 }, gateway: { port: 0 }, collector: false, console: false';
  folder = new TestFolder(`export default { services: { ${services} }, ${servers} };`);
  folder.write('package.json', '{"type":"module"}');
  for (const [name, text] of Object.entries(files)) folder.write(name, text);
}

async function gatewayClient() {
  const { port } = await folder.row('gateway');
  return async (target) => {
    const response = await fetch(`http://127.0.0.1:${port}${target}`);
    return `${response.status} ${await response.text()}`;
  };
}

const expressApp = (word) => `
  import express from '${import.meta.resolve('express')}';
  const server = express()
    .get('/', (_, response) => response.send('${word} ' + process.argv[2]))
    .get('/slow', (_, response) => {
      console.log('slow request');
      setTimeout(() => response.send('done'), 1500);
    })
    .listen(process.env.PORT, process.env.HOST);
  process.on('SIGTERM', () => server.close());`;

const pythonApp = (word) => `
import http.server, os
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(503 if os.path.exists("sick-" + os.environ["HOLDFAST_INSTANCE"]) else 200)
        self.end_headers()
        self.wfile.write(b"${word}")
    def log_message(self, *args): pass
http.server.ThreadingHTTPServer((os.environ["HOST"], int(os.environ["PORT"])), Handler).serve_forever()
`;

const service = (body = '') => `
  import { word } from './word.ts';
  ${body}
  export default { name: 'other-name', http(app) { app.get('/', () => word + (process.env.MARK ?? '')); } };`;

describe('command services', () => {
  it('Express and Python are routed, health-checked, drained, and pass the kill drill', async () => {
    project(
      `web: { command: 'node web.js', args: ['two words'], instances: 2 },
       py: { command: 'cd . && python3 app.py', health: '/health', instances: 2 }`,
      { 'web.js': expressApp('express'), 'app.py': pythonApp('python') },
    );
    const up = await folder.up();
    const get = await gatewayClient();
    await expect.poll(() => get('/web/')).toBe('200 express two words');
    await expect.poll(() => get('/py/')).toBe('200 python');

    const drill = await folder.run('drill', 'kill');
    expect(drill.out).toMatch(/passed .* no errors/);
    expect(drill.code).toBe(0);

    const slow = get('/web/slow');
    await up.sees(/slow request/);
    expect((await folder.run('stop', 'web')).code).toBe(0);
    expect(await slow).toBe('200 done');

    folder.write('sick-py-1', '');
    await up.sees(/The health check fails \(status 503\)/);
    expect((await folder.row('py-1')).state).toBe('starting');
    fs.rmSync(path.join(folder.path, 'sick-py-1'));
    await expect.poll(async () => (await folder.row('py-1')).state).toBe('ready');

    const { port } = await folder.row('py-2');
    const direct = () => fetch(`http://127.0.0.1:${port}/`, { signal: AbortSignal.timeout(500) });
    await folder.run('pause', 'py-2');
    await expect(direct()).rejects.toMatchObject({ name: 'TimeoutError' });
    const pids = await folder.pids();
    up.child.kill('SIGKILL');
    await untilExited(pids, 5000);
    await expect.poll(() => direct().catch((error) => error.cause?.code)).toBe('ECONNREFUSED');
  });
});

describe('up --watch', () => {
  it('restarts affected services without a failed request, unless the new code is broken', async () => {
    project(`words: { module: './words.ts', instances: 2 }, py: { command: 'python3 app.py' }`, {
      'words.ts': service(),
      'word.ts': "export const word = 'one';",
      'app.py': pythonApp('one'),
      '.env': 'MARK=!',
    });
    const up = await folder.up(['--watch']);
    await up.sees(/Watching for changes/, watchTimeoutMs);
    const get = await gatewayClient();
    await expect.poll(() => get('/words/')).toBe('200 one!');
    const seen = new Set();
    let isDone = false;
    const client = (async () => {
      while (!isDone) {
        seen.add(await get('/words/'));
        // Without a pause, a fast machine exceeds the gateway's default rate limit.
        await setTimeout(10);
      }
    })();

    const pids = await folder.pids();
    folder.write('word.ts', "export const word: = 'two';");
    await up.sees(/words is not restarted:\n.*word\.ts:1\n[\s\S]*SyntaxError/);
    folder.write('word.ts', "export { word } from './missing.ts';");
    await up.sees(/Cannot find module .*missing\.ts/);
    folder.write('app.py', 'def broken(:');
    await up.sees(/py is not restarted:[\s\S]*def broken/);
    expect(await folder.pids()).toEqual(pids);

    folder.write('missing.ts', "export const word = 'two';");
    await up.sees(/words runs the new code/);
    expect(await get('/words/')).toBe('200 two!');
    isDone = true;
    await client;
    expect([...seen].toSorted()).toEqual(['200 one!', '200 two!']);
    expect((await folder.row('py-1')).restarts).toBe(0);

    folder.write('app.py', pythonApp('two'));
    await up.sees(/py runs the new code/);
    await expect.poll(() => get('/py/')).toBe('200 two');
  }, 600_000);
});

describe('a service that crashes right after it is ready', () => {
  it('up does not report the crash-looping service as ready', async () => {
    // `late` keeps `up` waiting until the first crash, however long a busy machine takes to end a process.
    project(`words: { module: './words.ts' }, late: { module: './late.ts' }`, {
      starts: '',
      'late.ts': `import fs from 'node:fs';
        import { setTimeout } from 'node:timers/promises';
        while (fs.readFileSync('starts', 'utf8').length < 2) await setTimeout(50);
        export default { name: 'late' };`,
      'words.ts': `import fs from 'node:fs';
      export default { name: 'words', http(app) {
        fs.appendFileSync('starts', 'x');
        app.addHook('onReady', async () => { setTimeout(() => { throw new Error('no worker'); }, 100); });
      } };`,
    });
    const up = await folder.up();
    expect(up.out).toMatch(/words-1 .* exited with code 1, \d+ times/s);
    expect(up.out).toMatch(/[23] of 4 are ready .* logs words-1/);
    expect(up.out).not.toMatch(/All 4 are ready|is ready again/);
  });
});
