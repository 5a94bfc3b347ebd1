import { type ExportedSpan, OtlpSink, ServiceProcess } from 'holdfast/service/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EchoTestCluster } from './testing/cluster.ts';

/** The gateway, B and two instances of A: processes that export to the same sink. B calls A over gRPC. */
describe('a request that is retried downstream', () => {
  let sink: OtlpSink;
  let cluster: EchoTestCluster;
  let gateway: ServiceProcess;

  beforeAll(async () => {
    sink = await OtlpSink.start();
    const env = { OTEL_EXPORTER_OTLP_ENDPOINT: sink.url, OTEL_TRACES_SAMPLER: 'parentbased_always_on' };
    cluster = await EchoTestCluster.start('grpc', env);
    const routes = [{ prefix: '/b', service: 'echo-b' }];
    gateway = await new ServiceProcess('src/servers/gateway/main.ts', {
      env: { ...cluster.env, HOLDFAST_ROUTES: JSON.stringify(routes) },
    }).start();
  });

  afterAll(async () => {
    await Promise.all([gateway?.kill(), cluster?.stop()]);
    sink?.stop();
  });

  it('a retried request is one trace with every attempt, its balancing decision and the logs', async () => {
    await cluster.b.ask(
      'POST',
      '/_holdfast/faults',
      { kind: 'call', service: 'echo-a', instance: 'echo-a-1', drop: true },
      { 'x-holdfast-key': cluster.key },
    );
    // The balancer picks at random, so a call soon goes to the instance that drops calls.
    const isFailed = ({ attributes }: ExportedSpan): boolean =>
      attributes['holdfast.instance'] === 'echo-a-1' && attributes['holdfast.result'] === 'error';
    let failed: ExportedSpan | undefined;
    for (let number = 0; failed === undefined; number++) {
      const answer = await fetch(`${gateway.url}/b/call-echo?msg=secret-${number}`);
      expect(answer.status).toBe(200);
      await answer.text();
      if (number % 10 === 9)
        failed = await sink.find(({ spans }) => spans.find(isFailed), 5_000).catch(() => undefined);
    }
    const { traceId } = failed;
    const trace = await sink.find(({ spans }) => {
      const found = spans.filter((span) => span.traceId === traceId);
      return found.length >= 7 ? found : undefined;
    });
    const spanOf = (service: string, name: string, attempt?: number): ExportedSpan => {
      const found = trace.find(
        (span) =>
          span.resource['service.name'] === service &&
          span.name === name &&
          (attempt === undefined || span.attributes['holdfast.attempt'] === attempt),
      );
      if (found === undefined) throw new Error(`There is no ${name} of ${service}.`);
      return found;
    };
    const operation = 'serviceA.ServiceA/Echo';
    const atGateway = spanOf('gateway', 'GET /b/*');
    const toB = spanOf('gateway', 'GET echo-b');
    const atB = spanOf('echo-b', 'GET /call-echo');
    const call = spanOf('echo-b', 'call echo-a');
    const [one, two] = [1, 2].map((attempt) => spanOf('echo-b', `${operation} echo-a`, attempt));
    const atA = spanOf('echo-a', operation);
    const parents = [atGateway, toB, atB, call, one, two, atA].map((span) => span?.parentSpanId);
    expect(parents).toEqual([
      undefined,
      ...[atGateway, toB, atB, call, call, two].map((span) => span?.spanId),
    ]);
    expect(one?.attributes).toMatchObject({ 'holdfast.instance': 'echo-a-1', 'holdfast.result': 'error' });
    expect(two?.attributes).toMatchObject({
      'holdfast.instance': 'echo-a-2',
      'holdfast.chosen_by': 'p2c',
      'holdfast.result': 'ok',
    });
    expect(JSON.stringify(sink.spans)).not.toContain('secret');
    const line = await sink.find(({ logs }) => logs.find((each) => each.traceId === traceId));
    expect(trace.map(({ spanId }) => spanId)).toContain(line.spanId);
  });
});
