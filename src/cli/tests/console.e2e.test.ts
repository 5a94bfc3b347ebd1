import { readFileSync } from 'node:fs';
import { type IncomingHttpHeaders, request } from 'node:http';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ServerSentEventTextReader } from '../testing/event-stream.ts';
import { fixtureConfigText, TestFolder, twoServicesConfig } from '../testing/harness.ts';

/** Black-box tests of the console's HTTP API. console.browser.test.ts tests its page. */

let folder: TestFolder;
let address: URL;
let cookie: string;

interface HttpReply {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/** Replaces `fetch`, which does not allow setting the Host header. */
function ask(path: string, headers: Record<string, string> = {}, body?: unknown): Promise<HttpReply> {
  return new Promise((resolve, reject) => {
    const sent = request({
      ...{ host: '127.0.0.1', port: address.port, path, agent: false },
      method: body === undefined ? 'GET' : 'POST',
      headers: { host: address.host, 'content-type': 'application/json', ...headers },
    });
    sent.on('error', reject);
    sent.on('response', async (response) => {
      const chunks = await response.toArray();
      const text = Buffer.concat(chunks).toString();
      resolve({ status: response.statusCode, headers: response.headers, text });
    });
    sent.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

const asPage = (): Record<string, string> => ({ cookie, origin: address.origin });

beforeAll(async () => {
  folder = new TestFolder(
    fixtureConfigText(twoServicesConfig).replace('console: false', 'console: { port: 0 }'),
  );
  const up = await folder.up();
  address = new URL(/See it all: (\S+)/.exec(up.out)?.[1] ?? '');
  const entered = await ask(address.pathname + address.search);
  cookie = entered.headers['set-cookie']?.[0]?.split(';')[0] ?? '';
});
afterAll(() => folder.close());

describe('console access control', () => {
  it('exchanges the token in the URL for an HttpOnly cookie', async () => {
    const entered = await ask(address.pathname + address.search);
    expect(entered.headers['set-cookie']?.[0]).toMatch(/; Path=\/; HttpOnly; SameSite=Strict$/);
    expect((await ask('/api/systems', { cookie })).status).toBe(200);
    expect((await folder.run('console')).out).toBe(`${address}\n`);
  });

  it.each([
    ['a request without a token', {}],
    ['a wrong cookie', { cookie: 'holdfast-console-1=x' }],
  ])('returns 401 for %s', async (_, headers) => {
    for (const path of ['/', '/api/systems', '/api/stream', '/?token=wrong']) {
      expect((await ask(path, headers)).status, path).toBe(401);
    }
    const page = await ask('/', { ...headers, accept: 'text/html' });
    expect(page.text).toContain('npx holdfast console');
  });

  it('returns 403 for a foreign or missing Origin, or a foreign Host', async () => {
    const body = { action: 'kill', names: ['echo-a-1'] };
    const others = [{ origin: 'http://localhost:1' }, { origin: 'null' }, { host: 'evil.example' }];
    for (const headers of others) {
      expect((await ask('/api/act', { ...asPage(), ...headers }, body)).status).toBe(403);
    }
    // Old browsers send no Origin with a cross-site form.
    expect((await ask('/api/act', { cookie }, body)).status).toBe(403);
    expect((await folder.row('echo-a-1')).restarts).toBe(0);
  });
});

describe('console actions', () => {
  it('streams the state of a stopped instance, and audits who stopped it', async () => {
    const stream = await ServerSentEventTextReader.open(`${address.origin}/api/stream`, cookie);
    await stream.next(/"instance":"echo-a-1"/);
    const acted = ask('/api/act', asPage(), { action: 'stop', names: ['echo-a-1'] });
    await stream.next(/"instance":"echo-a-1"[^{}]*"state":"stopped"/);
    expect(JSON.parse((await acted).text)).toMatchObject({ results: [{ instance: 'echo-a-1', ok: true }] });
    await ask('/api/act', asPage(), { action: 'start', names: ['echo-a-1'] });
    await stream.next(/"instance":"echo-a-1"[^{}]*"state":"ready"/);
    await stream.close();
    const audit = readFileSync(`${folder.data}/data/console/actions.log`, 'utf8').trim().split('\n');
    expect(audit.slice(-2).map((line) => JSON.parse(line))).toMatchObject([
      { action: 'stop echo-a-1', from: '127.0.0.1' },
      { action: 'start echo-a-1', from: '127.0.0.1' },
    ]);
  });

  it('distinguishes CLI actions from crashes in the event stream', async () => {
    const marks = async (): Promise<string[]> => {
      const stream = await ServerSentEventTextReader.open(`${address.origin}/api/stream`, cookie);
      const [, data = ''] = await stream.next(/^data: (.*)\n/m);
      await stream.close();
      const { tables } = JSON.parse(data) as {
        readonly tables: {
          readonly marks: Record<string, { readonly kind: string; readonly text: string }>;
        };
      };
      return Object.values(tables.marks).map(({ kind, text }) => `${kind}: ${text}`);
    };
    const before = (await marks()).length;
    for (const action of ['pause', 'resume', 'kill', 'stop', 'start']) await folder.run(action, 'echo-b');
    process.kill((await folder.row('echo-a-2')).pid ?? 0, 'SIGKILL');
    await expect.poll(marks).toContain('died: echo-a-2 crashed and was restarted');
    await expect.poll(async () => (await folder.row('echo-a-2')).state).toBe('ready');
    expect((await marks()).slice(before)).toEqual([
      ...['action: pause echo-b', 'action: resume echo-b', 'action: kill echo-b'],
      ...['action: stop echo-b', 'action: start echo-b'],
      'died: echo-a-2 crashed and was restarted',
    ]);
  });

  it('rejects unknown instances, actions, drills and paths with an explanation', async () => {
    const refused = await ask('/api/act', asPage(), { action: 'kill', names: ['echo-c'] });
    expect([refused.status, refused.text]).toEqual([404, expect.stringContaining('Did you mean echo-a?')]);
    expect((await ask('/api/act', asPage(), { action: 'burn', names: [] })).status).toBe(400);
    const drill = await ask('/api/drill', asPage(), { drill: 'kil', system: 'pair' });
    expect([drill.status, drill.text]).toEqual([400, expect.stringContaining('There is no drill kil.')]);
    expect((await ask('/reports/..%2fcluster.key', { cookie })).status).toBe(404);
    const question = await ask('/api/telemetry/logs', { cookie });
    expect([question.status, question.text]).toEqual([503, expect.stringContaining('No collector runs')]);
    expect((await ask('/api/telemetry/..%2f_holdfast/faults', { cookie })).status).toBe(404);
  });

  it.each([
    { drill: '--help', system: 'pair' },
    { drill: 'kill', system: '--help' },
    { drill: 'kill\0', system: 'pair' },
    { drill: 'stop', system: 'pair' },
  ])('starts no drill for %j', async (body) => {
    const { status, text } = await ask('/api/drill', asPage(), body);
    expect([status, text]).toEqual([400, expect.stringContaining('There is no ')]);
  });

  it('starts one drill at a time, and stops it on request', async () => {
    expect((await ask('/api/drill', asPage(), { drill: 'pause', system: 'pair' })).status).toBe(200);
    const second = await ask('/api/drill', asPage(), { drill: 'kill', system: 'pair' });
    expect(second.text).toContain('One drill at a time: pause of pair runs.');
    const stopped = await ask('/api/drill/stop', asPage(), {});
    expect(JSON.parse(stopped.text)).toEqual({ stopped: { drill: 'pause', system: 'pair' }, healed: true });
    const states = (await folder.rows()).map(({ state }) => state);
    expect(new Set(states)).toEqual(new Set(['ready']));
  });
});
