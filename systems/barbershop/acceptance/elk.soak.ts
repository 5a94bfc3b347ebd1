import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { BarbershopUnderTest } from '../testing/barbershop.ts';
import { bookingTimeAt, createBookingTestClient } from '../testing/booking.ts';
import { OpenSearch } from '../testing/opensearch.ts';

/** Needs OpenSearch: see testing/opensearch.ts. */
it('every log line is in OpenSearch exactly once, after its outage and a kill of the collector', async () => {
  const opensearch = await OpenSearch.create();
  onTestFinished(() => opensearch.remove(), 60_000);
  await opensearch.start();
  const shop = await BarbershopUnderTest.start({ ELASTICSEARCH_URL: opensearch.url });
  onTestFinished(() => shop.stop(), 30_000);
  const { ask, newBarber, newUser, book, act } = createBookingTestClient(() => ({ shop, isLab: false }));
  const search = async (body: object) => {
    const init = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    };
    const response = await fetch(`${opensearch.url}/holdfast-logs-*/_search`, init);
    return (await response.json()).hits?.hits.map(({ _source }) => _source) ?? [];
  };
  const barber = await newBarber();
  const deletions: string[] = [];
  let isBusy = true;
  const load = (async () => {
    while (isBusy && deletions.length < 200) {
      const customer = await newUser();
      await act(barber, (await book(customer, barber, bookingTimeAt(9))).body, 'decline');
      await Promise.all(Array.from({ length: 12 }, () => ask(customer, 'GET', '/chat/chats/list/my')));
      const { status, headers } = await ask(customer, 'DELETE', `/accounts/${customer.id}`);
      if (status === 204) deletions.push(headers.get('x-transaction-id') as string);
      await setTimeout(500);
    }
  })();

  await expect.poll(async () => (await search({ size: 100 })).length, { timeout: 60_000 }).toBe(100);
  await opensearch.stop();
  await setTimeout(10_000);
  await shop.kill('collector');
  await setTimeout(20_000);
  const duringOutage = deletions.at(-1);
  isBusy = false;
  await Promise.all([load, opensearch.start()]);

  // The log files are the independent record to compare against. A killed collector cannot have exported its
  // own last log lines.
  const folder = join(shop.dataFolder, 'logs');
  const instances = readdirSync(folder)
    .map((name) => name.replace('.log', ''))
    .filter((name) => !/^(collector|holdfast)$/.test(name));
  expect(instances).toEqual(expect.arrayContaining(['gateway', 'registry', 'chat-3', 'analytics-1']));
  const differences = async () => {
    const counts = new Map<string, number>();
    const count = (key: string, by: number) => counts.set(key, (counts.get(key) ?? 0) + by);
    for (const instance of instances) {
      for (const line of readFileSync(join(folder, `${instance}.log`), 'utf8').split('\n')) {
        const [, message] = /^.*? service=\S+ (.*?)( trace=\w+)?$/.exec(line) ?? [];
        if (line !== '') count(`${instance} ${message ?? line}`, 1);
      }
    }
    for (const { service, message } of await search({ size: 10_000 })) {
      const instance = service.name === 'gateway-coordinator' ? 'gateway' : service.node.name;
      if (instances.includes(instance)) count(`${instance} ${message}`, -1);
    }
    return [...counts].filter(([, difference]) => difference !== 0).slice(0, 12);
  };
  await expect.poll(differences, { timeout: 45_000, interval: 2_000 }).toEqual([]);

  const [{ trace }] = await search({ query: { term: { 'labels.transaction': duringOutage } } });
  const traced = await search({ size: 100, query: { term: { 'trace.id': trace.id } } });
  expect(traced.map(({ service }) => service.name)).toEqual(
    expect.arrayContaining(['gateway-coordinator', 'authen', 'chat', 'booking']),
  );

  // Kibana cannot be run here, but the query of each of its panels can.
  const saved = readFileSync(
    new URL('../../../deploy/elk/kibana-dashboard.ndjson', import.meta.url),
    'utf8',
  );
  const found = {};
  for (const { type, id, attributes } of saved
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))) {
    if (type !== 'visualization') continue;
    const { query } = JSON.parse(attributes.kibanaSavedObjectMeta.searchSourceJSON).query;
    const { field } = JSON.parse(attributes.visState).aggs.at(-1).params;
    const filter = [{ query_string: { query } }, { exists: { field } }];
    found[id] = (await search({ size: 10_000, query: { bool: { filter } } })).length;
  }
  console.log(`${(await search({ size: 10_000 })).length} documents, ${deletions.length} deletions`, found);
  for (const id of ['errors', 'latency', 'transactions'])
    expect(found[`holdfast-${id}`], id).toBeGreaterThan(0);
}, 900_000);

it('keeps each line through the faults of a cluster, and passes a read-only index', async () => {
  const opensearch = await OpenSearch.create();
  onTestFinished(() => opensearch.remove(), 60_000);
  await opensearch.start();
  const shop = await BarbershopUnderTest.start({ ELASTICSEARCH_URL: opensearch.url });
  onTestFinished(() => shop.stop(), 30_000);

  const collector = `http://${shop.addressOf('collector')}`;
  const headers = { 'content-type': 'application/json', 'x-holdfast-key': await shop.clusterKey() };
  const send = async (method, url, body) => {
    const response = await fetch(url, { method, headers, body: JSON.stringify(body) });
    expect(response.status, await response.clone().text()).toBe(200);
    return response.json();
  };
  const log = (message, timeMs = Date.now()) => {
    const logRecords = [{ timeUnixNano: `${timeMs}000000`, body: { stringValue: message } }];
    return send('POST', `${collector}/v1/logs`, { resourceLogs: [{ scopeLogs: [{ logRecords }] }] });
  };
  const indexesOf = (message) =>
    expect.poll(
      async () => {
        const { hits } = await send(
          'GET',
          `${opensearch.url}/holdfast-logs-*/_search?q=message:${message}`,
        );
        return hits.hits.map(({ _index }) => _index);
      },
      { timeout: 60_000 },
    );
  const shippingError = () =>
    expect.poll(async () => (await send('GET', `${collector}/v1/status`)).shipping.elasticsearch.error, {
      timeout: 60_000,
    });
  const indexAt = (timeMs) =>
    `holdfast-logs-${new Date(timeMs).toISOString().slice(0, 10).replaceAll('-', '.')}`;
  const today = indexAt(Date.now());
  await log('first');
  await indexesOf('first').toEqual([today]);

  const setPipeline = (name) =>
    send('PUT', `${opensearch.url}/${today}/_settings`, { default_pipeline: name });
  await setPipeline('absent');
  await log('unpiped');
  await shippingError().toContain('pipeline');
  await setPipeline(null);
  await indexesOf('unpiped').toEqual([today]);

  const limitShards = (max) =>
    send('PUT', `${opensearch.url}/_cluster/settings`, {
      persistent: { 'cluster.max_shards_per_node': max },
    });
  await send('PUT', `${opensearch.url}/other`);
  await limitShards(1);
  await send('DELETE', `${opensearch.url}/holdfast-logs-*`);
  await log('unsharded');
  await shippingError().toContain('shards');
  await limitShards(null);
  await indexesOf('unsharded').toEqual([today]);

  const yesterdayMs = Date.parse(new Date().toISOString().slice(0, 10)) - 1;
  await send('PUT', `${opensearch.url}/${indexAt(yesterdayMs)}`, { settings: { 'blocks.write': true } });
  await log('late', yesterdayMs);
  await log('later');
  await indexesOf('late').toEqual([today]);
  await indexesOf('later').toEqual([today]);
}, 900_000);
