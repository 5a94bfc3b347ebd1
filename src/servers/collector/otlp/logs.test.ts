import { create, type MessageInitShape, toBinary } from '@bufbuild/protobuf';
import { expect, it } from 'vitest';
import {
  ExportLogsServiceRequestSchema,
  type LogRecordSchema,
  ResourceLogsSchema,
} from '../gen/otlp_pb.js';
import { TelemetryRejectionCounts } from '../refusals.ts';
import {
  encodeOtlpLogsRequest,
  msToNanoseconds,
  otlpAttributes,
  testResourceAttributes,
} from '../testing/messages.ts';
import { readOtlpLogs } from './logs.ts';

const nowMs = Date.UTC(2026, 1, 3, 12);

function read(record: MessageInitShape<typeof LogRecordSchema>, scope = '') {
  const scopeLogs = [{ scope: { name: scope }, logRecords: [record] }];
  const resourceLogs = [{ resource: { attributes: otlpAttributes(testResourceAttributes) }, scopeLogs }];
  const request = create(ExportLogsServiceRequestSchema, { resourceLogs });
  const body = Buffer.from(toBinary(ExportLogsServiceRequestSchema, request));
  const [first] = readOtlpLogs(body, new TelemetryRejectionCounts(), nowMs);
  return { ...first, fields: JSON.parse(first?.fields ?? '{}') };
}

const text = (value: string) => ({ value: { case: 'stringValue' as const, value } });

it('decodes every kind of attribute value, both fresh and from the cache', () => {
  const value = (some: object) => ({ value: some }) as ReturnType<typeof text>;
  const list = {
    values: [text('a'), value({ case: 'doubleValue', value: 0.5 }), { value: { case: undefined } }],
  };
  const record = {
    body: value({ case: 'kvlistValue', value: { values: otlpAttributes({ price: 3 }) } }),
    attributes: [
      { key: 'größe "x"', value: text('1\n€') },
      { key: 'count', value: value({ case: 'intValue', value: -7n }) },
      { key: 'isLast', value: value({ case: 'boolValue', value: false }) },
      { key: 'bytes', value: value({ case: 'bytesValue', value: Buffer.from('hi') }) },
      { key: 'list', value: value({ case: 'arrayValue', value: list }) },
      { key: 'empty', value: text('') },
      { key: 'none' },
      { key: 'long', value: text('x'.repeat(1_000)) },
    ],
    eventName: 'bought',
  };
  for (const _ of [1, 2]) {
    expect(read(record, 'shipping')).toMatchObject({
      source: { service: 'shop', instance: 'shop-1', resource: '{}' },
      timeMs: nowMs,
      level: 0,
      traceId: null,
      body: '{"price":3}',
      fields: {
        'größe "x"': '1\n€',
        count: -7,
        isLast: false,
        bytes: 'aGk=',
        list: ['a', 0.5, null],
        empty: '',
        none: null,
        long: 'x'.repeat(1_000),
        'event.name': 'bought',
        'otel.scope.name': 'shipping',
      },
    });
  }
});

it('falls back to the observed time and the severity text', () => {
  const seen = { observedTimeUnixNano: msToNanoseconds(nowMs - 5) + 999_999n, severityText: 'WARN' };
  expect(read(seen)).toMatchObject({ timeMs: nowMs - 5, level: 4 });
  expect(read({ ...seen, timeUnixNano: msToNanoseconds(nowMs - 9), severityNumber: 17 })).toMatchObject({
    timeMs: nowMs - 9,
    level: 5,
  });
});

it('reads a resource that follows its records, and replaces invalid UTF-8', () => {
  const part = (message: MessageInitShape<typeof ResourceLogsSchema>) =>
    Buffer.from(toBinary(ResourceLogsSchema, create(ResourceLogsSchema, message)));
  const line = part({ scopeLogs: [{ logRecords: [{ body: text('a?b') }] }] });
  line[line.indexOf('?')] = 0xff;
  const both = Buffer.concat([
    line,
    part({ resource: { attributes: otlpAttributes(testResourceAttributes) } }),
  ]);
  const records = readOtlpLogs(
    Buffer.concat([Buffer.from([10, both.length]), both]),
    new TelemetryRejectionCounts(),
    nowMs,
  );
  expect(records).toMatchObject([{ source: { service: 'shop' }, body: 'a\ufffdb' }]);
});

it('rejects a field whose length extends beyond its enclosing message', () => {
  const lines = [{ timeMs: nowMs, body: 'mine', fields: { a: 'b' } }];
  const body = Buffer.from(
    encodeOtlpLogsRequest([...lines, { timeMs: nowMs, body: 'the secret of another record' }]),
  );
  const name = body.indexOf(Buffer.from([10, 1, 97]));
  body[name + 1] = 30;
  expect(() => readOtlpLogs(body, new TelemetryRejectionCounts(), nowMs)).toThrow(
    'a part is longer than its whole',
  );
});
