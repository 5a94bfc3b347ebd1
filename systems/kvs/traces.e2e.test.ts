import { OtlpSink } from 'holdfast/service/testing';
import { afterEach, expect, it } from 'vitest';
import { KvsTestCluster } from './testing/cluster.ts';

let sink: OtlpSink;
let cluster: KvsTestCluster | undefined;

afterEach(async () => {
  await cluster?.stop();
  sink.stop();
});

it('the trace of a write shows the replica that confirmed the second copy', async () => {
  sink = await OtlpSink.start();
  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: sink.url, OTEL_TRACES_SAMPLER: 'always_on' };
  cluster = await KvsTestCluster.start(2, env);
  const put = (key: string, copies: number) =>
    cluster?.at(0).ask('PUT', `/kvs/${key}`, { value: 1, copies, 'causal-metadata': null });
  // Replication that no request waits for is not traced.
  expect((await put('plain', 1))?.status).toBe(201);
  expect(await put('safe', 2)).toMatchObject({ status: 201 });
  const copy = await sink.find(({ spans }) => spans.find(({ name }) => name === 'store copy'));
  const write = await sink.find(({ spans }) => spans.find(({ spanId }) => spanId === copy.parentSpanId));
  expect(write).toMatchObject({ traceId: copy.traceId, attributes: { 'url.path': '/kvs/safe' } });
  const instanceOf = ({ resource }: typeof copy) => resource['service.instance.id'];
  expect([write, copy].map(instanceOf)).toEqual(cluster.replicas.map(({ port }) => `kvs-${port}`));
});
