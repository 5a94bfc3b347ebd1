import { readFileSync } from 'node:fs';
import { type ExportedPoint, OtlpSink } from 'holdfast/service/testing';
import { afterEach, expect, it } from 'vitest';
import { ToystoreUnderTest } from './testing/toystore.ts';

let sink: OtlpSink;
let store: ToystoreUnderTest | undefined;

afterEach(async () => {
  await store?.stop();
  sink.stop();
});

it('exports leadership, lag and cache metrics, all of them documented', async () => {
  sink = await OtlpSink.start();
  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: sink.url, OTEL_METRIC_EXPORT_INTERVAL: '200' };
  store = await ToystoreUnderTest.start({ env });
  const named = (name: string) => (point: ExportedPoint) => point.name === `holdfast.${name}`;
  const leading = await sink.find(({ points }) =>
    points.find((point) => named('log.leading')(point) && point.value === 1),
  );
  const lags = await sink.find(({ points }) => {
    const own = points.filter(named('log.lag'));
    return own.length >= 2 ? own : undefined;
  });
  expect(lags[0]?.resource['service.instance.id']).toBe(leading.resource['service.instance.id']);
  await sink.find(({ points }) => points.find((point) => named('log.elections')(point) && point.value > 0));
  await store.frontEnd.ask('GET', '/products/Tux');
  await store.frontEnd.ask('GET', '/products/Tux');
  await sink.find(({ points }) => points.find((point) => named('cache.hits')(point) && point.value > 0));
  const page = readFileSync(new URL('../../docs/reference/telemetry.md', import.meta.url), 'utf8');
  const names = new Set(sink.points.map(({ name }) => name));
  expect([...names].filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
});
