import { OtlpSink } from 'holdfast/service/testing';
import { afterEach, expect, it } from 'vitest';
import { KvsTestCluster } from './testing/cluster.ts';

let sink: OtlpSink;
let cluster: KvsTestCluster | undefined;

afterEach(async () => {
  await cluster?.stop();
  sink.stop();
});

it('a replica exports membership, replication and journal metrics', async () => {
  sink = await OtlpSink.start();
  cluster = await KvsTestCluster.start(2, {
    OTEL_EXPORTER_OTLP_ENDPOINT: sink.url,
    OTEL_METRIC_EXPORT_INTERVAL: '200',
  });
  const [first] = cluster.addresses as [string, string];
  const own = { method: 'PUT', headers: { 'content-type': 'application/json' } };
  const body = JSON.stringify({ value: 1, 'causal-metadata': null });
  const answer = await fetch(`http://${first}/kvs/x`, { ...own, body });
  expect(answer.status).toBe(201);
  const told = (name: string, value?: number) =>
    sink.find(({ points }) =>
      points.find((point) => point.name === `holdfast.${name}` && (value ?? point.value) === point.value),
    );
  await told('store.keys', 1);
  await told('store.members', 2);
  await told('store.live', 2);
  await told('link.events');
  await told('journal.commit.duration');
  // Both replicas have applied two records from the first replica: the record that it writes on startup, and
  // the client's write.
  await sink.find(({ points }) => {
    const knowing = points.filter(
      ({ name, value, attributes }) =>
        name === 'holdfast.store.applied' && attributes['holdfast.peer'] === first && value >= 2,
    );
    return new Set(knowing.map(({ resource }) => resource['service.instance.id'])).size === 2 || undefined;
  });
});
