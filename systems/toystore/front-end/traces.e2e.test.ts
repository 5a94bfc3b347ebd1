import { OtlpSink } from 'holdfast/service/testing';
import { afterEach, expect, it } from 'vitest';
import { FrontEndFixture } from './testing/store.ts';

let sink: OtlpSink;
let store: FrontEndFixture | undefined;

afterEach(async () => {
  await store?.stop();
  sink.stop();
});

async function start(env = {}): Promise<FrontEndFixture> {
  sink = await OtlpSink.start();
  store = await FrontEndFixture.start({
    OTEL_EXPORTER_OTLP_ENDPOINT: sink.url,
    OTEL_TRACES_SAMPLER: 'always_on',
    OTEL_METRIC_EXPORT_INTERVAL: '200',
    ...env,
  });
  await expect.poll(async () => (await buy())?.status).toBe(200);
  return store;
}

const buy = () => store?.frontEnd.ask('POST', '/orders', { name: 'Tux', quantity: 1 });

it("an order's trace shows the replica tried before the leader", async () => {
  // A late response to a poll would name the old leader, and send the order there once more.
  const { orders } = await start({ LEADER_CHECK_MS: '60000' });
  orders.successor = 2;
  expect((await buy())?.status).toBe(200);
  const asked = await sink.find(({ spans }) => {
    const turnedAway = spans.find(
      ({ name, attributes }) => name.startsWith('POST') && attributes['http.response.status_code'] === 421,
    );
    const parent = spans.find(({ spanId }) => spanId === turnedAway?.parentSpanId);
    return parent && spans.filter(({ parentSpanId }) => parentSpanId === parent.spanId);
  });
  expect(
    asked.map(({ attributes }) => [attributes['server.port'], attributes['http.response.status_code']]),
  ).toEqual([
    [orders.ports[2], 421],
    [orders.ports[1], 200],
  ]);
});

it('leader polling creates no spans while a replica is down', async () => {
  const { orders } = await start();
  await orders.stopReplica(1);
  // An idle front end polls the followers only when it has lost the leader.
  orders.leader = 2;
  await sink.find(({ points }) =>
    points.find(
      ({ name, attributes }) =>
        name === 'holdfast.call.attempts' &&
        attributes['holdfast.upstream'] === 'toystore-order-1' &&
        attributes['holdfast.result'] === 'error',
    ),
  );
  const before = sink.spans.length;
  expect((await buy())?.status).toBe(200);
  await sink.find(({ spans }) => spans.slice(before).find(({ name }) => name === 'POST /orders'));
  expect(sink.spans.filter(({ name }) => name === 'GET toystore-order-1')).toEqual([]);
});
