import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { freePort } from '../../foundation/ports/index.ts';
import { startTimeoutMs, TestFolder } from '../testing/harness.ts';
import {
  createTestAppFolder,
  type RunningServeProcess,
  sendTestRequest,
  startServeProcess,
  withBearerToken,
} from './testing/app.ts';

const CLUSTER_KEY = 'the-key-of-this-test';

describe('two copies on one SQLite folder', () => {
  const folder = createTestAppFolder();
  let keyed: RunningServeProcess;
  let keyless: RunningServeProcess;
  beforeAll(async () => {
    [keyed, keyless] = await Promise.all([
      startServeProcess(folder, { CLUSTER_KEY, HOLDFAST_METRICS_TOKEN: 'scraper' }),
      startServeProcess(folder),
    ]);
  });
  afterAll(() => folder.close());

  it('keeps the files where up has them', () => {
    expect(existsSync(join(folder.data, 'data/store/store.sqlite'))).toBe(true);
  });

  it('refuses operator and metrics endpoints without a configured key, from loopback too', async () => {
    for (const path of ['/metrics', '/_holdfast/services', '/_holdfast/gateway', '/_holdfast/faults']) {
      expect((await sendTestRequest(keyless.url + path)).status, path).toBe(401);
    }
    const tunnel = new WebSocket(`${keyless.url}/_holdfast/services/store?caller=operator`);
    expect((await once(tunnel, 'error'))[0].message).toContain('401');
    expect((await sendTestRequest(`${keyless.url}/ready`)).status).toBe(200);
  });

  it('prints a line for each request with --log-requests only, without its query or headers', async () => {
    const logging = await startServeProcess(folder, {}, ['--log-requests']);
    for (const { url } of [keyless, logging]) {
      await sendTestRequest(`${url}/accounts/token/bob?secret=query`, {
        headers: { 'x-secret': 'header' },
      });
      await sendTestRequest(`${url}/absent?secret=query`);
    }

    await logging.cli.sees(/method=GET route=\/absent status=404/);
    expect(
      logging.cli.out.match(/method=GET route=\/accounts\/token\S+ status=200 ms=[\d.]+/g),
    ).toHaveLength(1);
    expect(logging.cli.out).not.toContain('secret');
    expect(keyless.cli.out).not.toContain('method=GET');
    logging.cli.child.kill('SIGTERM');
  });

  it('refuses to inject a fault, even with the key', async () => {
    const init = { headers: { 'x-holdfast-key': CLUSTER_KEY }, json: { kind: 'pause' } };
    expect((await sendTestRequest(`${keyed.url}/_holdfast/faults`, init)).body.error.message).toMatch(
      /cannot be injected/,
    );
  });

  it('serves the metrics of all services, each declared once', async () => {
    await sendTestRequest(`${keyed.url}/observe`);
    const { body } = await sendTestRequest(`${keyed.url}/metrics`, withBearerToken('scraper'));

    for (const service of ['gateway', 'desk', 'store']) {
      expect(body).toMatch(
        new RegExp(`^http_server_request_duration_seconds_count.*service_name="${service}"`, 'm'),
      );
    }
    const declared = body.match(/^# TYPE .*/gm);
    expect(declared).toEqual([...new Set(declared)]);
  });

  it('accepts the tokens of the other copy until either revokes them, also after a restart', async () => {
    const { body: token } = await sendTestRequest(`${keyed.url}/accounts/token/ada`);
    expect((await sendTestRequest(`${keyless.url}/store/mine`, withBearerToken(token))).body).toBe('ada');

    await sendTestRequest(`${keyed.url}/accounts/revoke/ada`, { method: 'POST' });
    await expect
      .poll(async () => (await sendTestRequest(`${keyless.url}/store/mine`, withBearerToken(token))).status)
      .toBe(401);

    const later = await startServeProcess(folder);
    expect((await sendTestRequest(`${later.url}/store/mine`, withBearerToken(token))).status).toBe(401);
    later.cli.child.kill('SIGTERM');
  });

  // Promise: a notification wakes a watcher, which would otherwise wait for 30 s.
  it('wakes a stream on one copy with a notification from the other', { timeout: 20_000 }, async () => {
    const reader = (await fetch(`${keyless.url}/bell`)).body
      .pipeThrough(new TextDecoderStream())
      .getReader();
    let text = '';
    while (!text.includes('data: 0')) text += (await reader.read()).value;

    await sendTestRequest(`${keyed.url}/bell`, { method: 'POST' });
    while (!text.includes('data: 1')) text += (await reader.read()).value;
    await reader.cancel();
  });

  it("lets the operators' commands attach with the key, and not without it", async () => {
    const attached = folder.start(['jobs', 'ls'], { HOLDFAST_SERVE: keyed.url, CLUSTER_KEY });
    const refused = folder.start(['ps'], { HOLDFAST_SERVE: keyed.url, CLUSTER_KEY: 'another' });

    expect((await attached.exit).code, attached.err).toBe(0);
    expect(attached.out).toMatch(/desk +remind/);
    expect((await refused.exit).code).toBe(1);
    expect(refused.err).toContain('refuses the key');
  });

  it('lets the console attach', async () => {
    const [PORT, CONSOLE_TOKEN] = [String(await freePort()), 'a-token-for-this-console'];
    const cli = folder.start(['run', 'console'], {
      HOLDFAST_SERVE: keyed.url,
      CLUSTER_KEY,
      PORT,
      CONSOLE_TOKEN,
    });
    await cli.sees(/listening/, startTimeoutMs);

    const jobs = async () =>
      JSON.stringify(
        (await sendTestRequest(`http://localhost:${PORT}/api/jobs?token=${CONSOLE_TOKEN}`)).body,
      );
    await expect.poll(jobs).toContain('remind');
  });

  it('finishes a request that calls another service at two SIGTERMs, and exits with 0', async () => {
    const response = sendTestRequest(`${keyless.url}/slow`, { method: 'POST' });
    await keyless.cli.sees(/slow request/);
    keyless.cli.child.kill('SIGTERM');
    await keyless.cli.sees(/draining/);
    keyless.cli.child.kill('SIGTERM');

    expect(await response).toEqual({ status: 200, body: 0 });
    expect(await keyless.cli.exit).toEqual({ code: 0, signal: null });
    expect(keyless.cli.out).not.toMatch(/draining.*(WARN|ERROR)/s);
  });
});

it('names everything that cannot run in one process', async () => {
  const folder = new TestFolder(`export default {
    services: {
      legacy: { command: 'node legacy.js' },
      peers: { module: './peers.ts', args: ['-v'], env: { PEERS: '{addresses}' } },
      billing: { module: './peers.ts' },
    },
    serve: { url: 'http://127.0.0.1:1', separate: { billing: 'http://127.0.0.1:2' } },
  };`);
  onTestFinished(() => folder.close());
  folder.write('package.json', '{"type":"module"}');
  folder.write('peers.ts', 'export default {}');

  const { code, out } = await folder.run('serve');
  expect(code).toBe(1);
  for (const problem of ['legacy is a command', 'peers has args', 'PEERS of peers', 'CLUSTER_KEY']) {
    expect(out).toContain(problem);
  }
});

it('logs a change of the key file after the console has been opened', async () => {
  const folder = createTestAppFolder();
  onTestFinished(() => folder.close());
  folder.write('keys', 'the-old-key-of-this-test');
  const { cli, url } = await startServeProcess(folder, { CLUSTER_KEY_FILE: join(folder.path, 'keys') });
  expect((await folder.run('console')).code).toBe(0);

  folder.write('keys', CLUSTER_KEY);

  const init = { headers: { 'x-holdfast-key': CLUSTER_KEY } };
  await expect.poll(async () => (await sendTestRequest(`${url}/metrics`, init)).status).toBe(200);
  await cli.sees(/keys reloaded.*sends a new key/);
});
