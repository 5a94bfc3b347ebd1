import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import type { OtlpSignal } from '../otlp/decode.ts';
import { msToNanoseconds } from './messages.ts';

type Bytes = Uint8Array | string;

const join = (parts: readonly Bytes[]): Buffer => Buffer.concat(parts.map((each) => Buffer.from(each)));
const part = (field: number, ...inner: readonly Bytes[]): Uint8Array =>
  new BinaryWriter().tag(field, WireType.LengthDelimited).bytes(join(inner)).finish();
const many = (count: number, each: Bytes): Buffer => Buffer.alloc(Buffer.byteLength(each) * count, each);
const scoped = (name: string, records: Bytes) => part(1, part(2, part(1, part(1, name)), records));
const attribute = (field: number, value: Bytes, key = 'k') =>
  part(field, part(1, key), part(2, part(1, value)));
const jsonMetric = (data: string) => `{"resourceMetrics":[{"scopeMetrics":[{"metrics":[{${data}}]}]}]}`;

/**
 * Returns decompression bombs: requests that compress well and would expand far beyond the limit. A string
 * body is JSON.
 */
export function decompressionBombRequests(
  nowMs: number,
): readonly (readonly [string, OtlpSignal, () => Bytes])[] {
  const time = (field: number) =>
    new BinaryWriter().tag(field, WireType.Bit64).fixed64(msToNanoseconds(nowMs)).finish();
  const span = (...more: readonly Bytes[]) =>
    part(2, part(1, 't'.repeat(16)), part(2, 's'.repeat(8)), time(7), time(8), ...more);
  const point = (...more: readonly Bytes[]) => part(1, time(3), time(6), ...more);
  const metric = (name: string, data: Bytes) => scoped('', part(2, part(1, name), data));
  const histograms = (count: number) =>
    metric('m', part(10, many(count, part(1, time(3), part(8, part(2, many(16_000, '\x01')))))));
  const positive = { bucketCounts: Array(16_000).fill(1) };
  const counts = JSON.stringify({ timeUnixNano: String(msToNanoseconds(nowMs)), positive });
  const escaped = many(40_000, '\x01');
  return [
    ['a long scope', 'logs', () => scoped('x'.repeat(100_000), many(10_000, part(2)))],
    ['a long scope of wide characters', 'logs', () => scoped('語'.repeat(4_000), many(50_000, part(2)))],
    ['a scope too long for any record', 'logs', () => scoped('x'.repeat(300_000), many(50_000, part(2)))],
    ['escapes in attributes', 'logs', () => scoped('', many(400, part(2, attribute(6, escaped))))],
    ['escapes in resources', 'logs', () => many(400, part(1, part(1, attribute(1, escaped))))],
    ['empty records', 'logs', () => scoped('', many(490_000, part(2)))],
    ['a long scope', 'traces', () => scoped('x'.repeat(100_000), many(10_000, span()))],
    ['escapes in attributes', 'traces', () => scoped('', many(400, span(attribute(9, escaped))))],
    ['empty events', 'traces', () => scoped('', many(70, span(many(7_000, part(11)))))],
    ['empty spans', 'traces', () => scoped('', many(240_000, part(2)))],
    [
      'empty spans as JSON',
      'traces',
      () => `{"resourceSpans":[{"scopeSpans":[{"spans":[${many(390_000, '{},')}{}]}]}]}`,
    ],
    ['a long name', 'metrics', () => metric('x'.repeat(100_000), part(5, many(10_000, point())))],
    [
      'escapes in attributes',
      'metrics',
      () => metric('m', part(5, many(400, point(attribute(7, escaped))))),
    ],
    ['a million buckets', 'metrics', () => histograms(60)],
    ['four million buckets', 'metrics', () => histograms(240)],
    [
      'buckets as JSON',
      'metrics',
      () => jsonMetric(`"exponentialHistogram":{"dataPoints":[${many(29, `${counts},`)}${counts}]}`),
    ],
  ];
}
