import dns from 'node:dns/promises';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
import { ServiceProcess } from '../../../application/service/testing/index.ts';
import { TestCertificateAuthority } from '../../../foundation/tls/testing/index.ts';
import { collectorSettings } from '../settings.ts';
import { listTelemetryFileStartTimes, telemetryFilePathOf } from '../store/folder.ts';
import { startCollector } from '../testing/collector.ts';
import { encodeOtlpLogsRequest } from '../testing/messages.ts';

const eventually = (read) => expect.poll(read);
const lines = (...bodies) => bodies.map((body) => ({ timeMs: Date.now(), body }));

/** An HTTPS server with a private CA. `respond` returns the status and the body. */
async function standIn(respond) {
  const authority = new TestCertificateAuthority();
  const server = createServer(authority.issue('elk'), async (request, response) => {
    const [status, body = {}] = respond(request, await text(request));
    response.writeHead(status).end(JSON.stringify(body));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    server.close().closeAllConnections();
    authority.remove();
  });
  return {
    url: `https://localhost:${server.address().port}`,
    caFile: authority.mount('elk').HOLDFAST_TLS_CA,
  };
}

it.each([
  ['elasticsearch', '/_ilm/policy/holdfast-logs', 'holdfast-logs'],
  ['opensearch', '/_plugins/_ism/policies/holdfast-logs', undefined],
])(
  'prepares %s, and handles 429, 413 and the errors of single items',
  async (distribution, policy, lifecycle) => {
    const [installed, stored, busy] = [new Map(), [], new Set(['request', 'item'])];
    const statusOf = ({ message, labels }) => {
      if (message === 'invalid' || (message === 'too many labels' && labels)) return 400;
      if (message === 'delayed' && busy.delete('item')) return 429;
      return message === 'known' ? 409 : 201;
    };
    const { url, caFile } = await standIn(({ method, url, headers }, body) => {
      if (headers.authorization !== `ApiKey ${btoa('id:secret')}`) return [401];
      if (method === 'GET') return url === '/' ? [200, { version: { distribution } }] : [404];
      if (method === 'PUT') return installed.set(url, JSON.parse(body)) && [200];
      const documents = body
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line))
        .filter(({ create }) => !create);
      if (busy.delete('request')) return [429];
      if (documents.length > 3) return [413];
      const items = documents.map((document) => {
        const status = statusOf(document);
        if (status === 201) stored.push(document);
        return { create: { status, error: { type: 'document_parsing_exception' } } };
      });
      return [200, { items }];
    });
    const collector = await startCollector({
      ELASTICSEARCH_URL: url,
      ELASTICSEARCH_CA_FILE: caFile,
      ELASTICSEARCH_API_KEY: 'id:secret',
    });
    onTestFinished(() => collector.stop());
    const [timeMs, traceId] = [Date.now() - 1_000, 'ab'.repeat(16)];
    const fields = { error: 'broken', latency_ms: 12, 'a.b': true };
    await collector.send(
      'logs',
      encodeOtlpLogsRequest([
        { timeMs, body: 'first', severity: 17, traceId, fields },
        ...lines('delayed', 'invalid', 'known', 'too many labels'),
      ]),
    );

    await eventually(async () => (await collector.get('/v1/status')).body.shipping).toMatchObject({
      elasticsearch: { shipped: 4, rejected: 1 },
    });
    expect(stored.map(({ message }) => message)).toEqual(['first', 'delayed', 'too many labels']);
    expect(stored[0]).toEqual({
      '@timestamp': new Date(timeMs).toISOString(),
      message: 'first',
      ecs: { version: '8.17.0' },
      event: { id: expect.any(String), duration: 12_000_000 },
      log: { level: 'error' },
      service: { name: 'shop', node: { name: 'shop-1' } },
      trace: { id: traceId },
      error: { message: 'broken' },
      labels: { latency_ms: '12', a_b: 'true' },
    });
    expect([...installed.keys()]).toEqual([policy, '/_index_template/holdfast-logs']);
    expect([...installed.values()][1].template.settings['index.lifecycle.name']).toBe(lifecycle);
    expect(collector.logged.join('')).toMatch(/rejected a log line: 400/);
    expect(collector.logged.join('')).not.toContain('secret');
  },
);

/** `refusalOf(index, message)` returns an item's status and error, or nothing to store it. */
async function shipToElasticsearch(refusalOf) {
  const stored = [];
  const { url, caFile } = await standIn(({ url }, body) => {
    if (!url.startsWith('/_bulk')) return [200];
    const parsed = body.trim().split('\n').map(JSON.parse);
    const items = parsed.flatMap(({ create }, at) => {
      if (create === undefined) return [];
      const { message, labels } = parsed[at + 1];
      const refusal = refusalOf(create._index, message);
      if (refusal === undefined) stored.push({ index: create._index, message, labels });
      return { create: refusal ?? { status: 201 } };
    });
    return [200, { items }];
  });
  const collector = await startCollector({ ELASTICSEARCH_URL: url, ELASTICSEARCH_CA_FILE: caFile });
  onTestFinished(() => collector.stop());
  return {
    stored,
    send: (records) => collector.send('logs', encodeOtlpLogsRequest(records)),
    status: async () => (await collector.get('/v1/status')).body.shipping.elasticsearch,
  };
}

const refusal = (status, type, reason) => ({ status, error: { type, reason } });

it.each([
  ['illegal_argument_exception', 'pipeline with id [tidy] does not exist'],
  ['illegal_argument_exception', 'Validation Failed: 1: this action would add [2] total shards'],
  ['mapper_parsing_exception', 'Failed to parse mapping: analyzer [words] has not been configured'],
])('keeps a line with its labels while the cluster says %s: %s', async (type, reason) => {
  let fault = refusal(400, type, reason);
  const { stored, send, status } = await shipToElasticsearch(() => fault);
  await send([{ timeMs: Date.now(), body: 'paid', fields: { order: 7 } }]);
  await eventually(async () => (await status()).error).toContain(reason);

  fault = undefined;
  await eventually(() => stored).toMatchObject([{ message: 'paid', labels: { order: '7' } }]);
});

it.each([
  ['Document contains at least one immense term', []],
  ['for a reason that is not known', ['beside']],
])('drops a line that is refused alone: %s', async (reason, others) => {
  const { stored, send, status } = await shipToElasticsearch((_index, message) =>
    message === 'bad' ? refusal(400, 'illegal_argument_exception', reason) : undefined,
  );
  await send(lines('bad', ...others));
  await eventually(status).toMatchObject({ rejected: 1 });

  await send(lines('later'));
  await eventually(() => stored.map(({ message }) => message)).toEqual([...others, 'later']);
});

it("sends a line for a read-only index to today's, and waits while that refuses too", async () => {
  const timeMs = Date.now() - 24 * 3_600_000 + 60_000;
  const old = `holdfast-logs-${new Date(timeMs).toISOString().slice(0, 10).replaceAll('-', '.')}`;
  let isAllBlocked = true;
  const { stored, send, status } = await shipToElasticsearch((index) =>
    isAllBlocked || index === old ? refusal(403, 'cluster_block_exception', 'blocked') : undefined,
  );
  await send([{ timeMs, body: 'late' }]);
  await eventually(async () => (await status()).error).toContain('blocked');

  isAllBlocked = false;
  await send(lines('new'));
  await eventually(() => stored.map(({ message }) => message)).toEqual(['late', 'new']);
});

it('ships each line to Logstash under one id, despite old files, resends and SIGKILL', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-collector-'));
  const attempts = [];
  let isDown = false;
  const { url, caFile } = await standIn(({ headers }, body) => {
    if (headers.authorization !== `Basic ${btoa('ada:p@ss')}`) return [401];
    attempts.push(...JSON.parse(body).map(({ message, event }) => ({ message, id: event.id, isDown })));
    return [isDown ? 503 : 200];
  });
  const shipping = { LOGSTASH_URL: url.replace('//', '//ada:p%40ss@'), LOGSTASH_CA_FILE: caFile };
  const [plain, collector] = [{}, shipping].map(
    (env) =>
      new ServiceProcess('src/servers/collector/main.ts', { env: { HOLDFAST_DATA: folder, ...env } }),
  );
  onTestFinished(() =>
    Promise.all([plain.stop(), collector.stop()]).then(() => rmSync(folder, { recursive: true })),
  );
  const send = async (to, body, key) => {
    const headers = { 'content-type': 'application/x-protobuf', 'idempotency-key': key };
    expect((await to.ask('POST', '/v1/logs', body, headers)).status).toBe(200);
  };
  const taken = () => attempts.filter((each) => !each.isDown).map(({ message }) => message);

  await send(await plain.start(), encodeOtlpLogsRequest(lines('old')), 'a');
  await plain.stop();
  // Simulate a telemetry file of the previous release, which had neither of these two tables.
  const slice = new DatabaseSync(telemetryFilePathOf(folder, listTelemetryFileStartTimes(folder)[0]));
  slice.exec('DROP TABLE log_order; DROP TABLE log_requests');
  slice.close();
  await collector.start();
  await eventually(taken).toEqual(['old']);

  isDown = true;
  const late = encodeOtlpLogsRequest(Array(2).fill({ timeMs: Date.now() - 60_000, body: 'late' }));
  await send(collector, late, 'b');
  await eventually(() => attempts.length).toBeGreaterThan(1);
  await collector.kill();
  isDown = false;
  await send(await collector.start(), late, 'b');
  await send(collector, encodeOtlpLogsRequest(lines('last')), 'c');
  await eventually(taken).toEqual(['old', 'late', 'late', 'last']);
  expect(new Set(attempts.map(({ id }) => id)).size).toBe(4);
});

it('ships earlier lines to an optional Logstash once its host name exists', async () => {
  const lookup = vi.spyOn(dns, 'lookup').mockRejectedValue(new Error('ENOTFOUND'));
  onTestFinished(() => lookup.mockRestore());
  const respond = vi.fn(() => [200]);
  const { url, caFile } = await standIn(respond);
  const collector = await startCollector({
    LOGSTASH_URL: url,
    LOGSTASH_CA_FILE: caFile,
    LOGSTASH_OPTIONAL: 'true',
  });
  onTestFinished(() => collector.stop());
  await collector.send('logs', encodeOtlpLogsRequest(lines('early')));
  expect(collector.logged.join('')).toContain('not shipping logs until the host exists');
  expect(respond).not.toHaveBeenCalled();
  lookup.mockRestore();
  await eventually(() => respond.mock.calls[0]?.[1]).toContain('early');
  expect(collector.logged.join('')).not.toMatch(/WARN|ERROR/);
});

it('sends nothing to a server whose certificate it does not trust', async () => {
  const respond = vi.fn(() => [200]);
  const collector = await startCollector({ LOGSTASH_URL: (await standIn(respond)).url });
  onTestFinished(() => collector.stop());
  await collector.send('logs', encodeOtlpLogsRequest(lines('private')));
  await eventually(async () => (await collector.get('/v1/status')).body.shipping.logstash.error).toMatch(
    /certificate/,
  );
  expect(respond).not.toHaveBeenCalled();
});

it.each([
  [{ ELASTICSEARCH_URL: 'ada:secret@host' }, /ELASTICSEARCH_URL must be an address(?!.*secret)/],
  [{ LOGSTASH_URL: 'http://a', LOGSTASH_PASSWORD: 'secret' }, /LOGSTASH_PASSWORD needs LOGSTASH_USERNAME/],
  [{ ELASTICSEARCH_URL: 'http://ada@a', ELASTICSEARCH_API_KEY: 'secret' }, /not both/],
  [{ ELASTICSEARCH_URL: 'https://a', ELASTICSEARCH_CA_FILE: '/missing' }, /CA_FILE cannot be read/],
])('refuses the shipping settings %j', (variables, message) => {
  expect(() => collectorSettings(variables)).toThrow(message);
});

/** Amazon's OpenSearch in its compatibility mode, which responds 401 to each path that it does not offer. */
async function shipToAmazon({ offers, accepts = () => true }) {
  const seen = { stored: [], installed: [] };
  const { url, caFile } = await standIn(({ method, url }, body) => {
    if (!accepts()) return [401];
    if (url === '/') return [200, { version: { number: '7.10.2' }, tagline: 'The OpenSearch Project: x' }];
    if (url.startsWith('/_bulk')) {
      const documents = body
        .trim()
        .split('\n')
        .map(JSON.parse)
        .filter(({ create }) => !create);
      seen.stored.push(...documents.map(({ message }) => message));
      return [200, { items: documents.map(() => ({ create: { status: 201 } })) }];
    }
    if (!offers.test(url)) return [401];
    if (method === 'PUT') seen.installed.push(url);
    return [method === 'GET' ? 404 : 200];
  });
  const collector = await startCollector({ ELASTICSEARCH_URL: url, ELASTICSEARCH_CA_FILE: caFile });
  onTestFinished(() => collector.stop());
  await collector.send('logs', encodeOtlpLogsRequest(lines('paid')));
  return { seen, collector };
}

it('recognizes OpenSearch by its tagline, once a wrong password is corrected', async () => {
  let isPasswordRight = false;
  const { seen, collector } = await shipToAmazon({
    offers: /_ism|_template/,
    accepts: () => isPasswordRight,
  });
  await eventually(() => collector.logged.join('')).toContain('Check the credentials.');
  expect(seen).toEqual({ stored: [], installed: [] });

  isPasswordRight = true;
  await eventually(() => seen.stored).toEqual(['paid']);
  expect(seen.installed).toEqual([
    '/_plugins/_ism/policies/holdfast-logs',
    '/_index_template/holdfast-logs',
  ]);
});

it('ships although the policy is refused with 401', async () => {
  const { seen, collector } = await shipToAmazon({ offers: /_template/ });
  await eventually(() => seen.stored).toEqual(['paid']);
  expect(collector.logged.join('')).toContain('policies/holdfast-logs was not installed (401');
});
