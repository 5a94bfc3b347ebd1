import { expect, it } from 'vitest';
import type { SpanSearchHit } from '../../../collector/query/traces.ts';
import { curlCommandOf, describeInstanceChoice, foldRepeats, traceWaterfallOf } from './waterfall.ts';

const span = (
  spanId: string,
  parentId: string | undefined,
  startMs: number,
  more: Partial<SpanSearchHit> = {},
) =>
  ({
    spanId,
    parentId,
    startMs,
    durationMs: 10,
    kind: 'server',
    instance: 'a-1',
    fields: {},
    ...more,
  }) as SpanSearchHit;

it('nests spans under their parents, and shows orphaned spans at the top level', () => {
  const spans = [
    span('a', undefined, 100),
    span('x', 'lost', 101),
    span('b', 'a', 102),
    span('c', 'b', 130),
  ];
  const { rows, startMs, durationMs } = traceWaterfallOf(spans);
  expect(rows.map(({ span: { spanId }, depth, afterMs }) => [spanId, depth, afterMs])).toEqual([
    ['a', 0, 0],
    ['b', 1, 2],
    ['c', 2, 30],
    ['x', 0, 1],
  ]);
  expect([startMs, durationMs]).toEqual([100, 40]);
});

it('shows every span of a very deep or cyclic trace', () => {
  const deep = Array.from({ length: 10_000 }, (_, depth) => span(`${depth}`, `${depth - 1}`, depth));
  const circle = [span('a', 'b', 0), span('b', 'a', 1), span('own', 'own', 2)];
  const { rows } = traceWaterfallOf([...deep, ...circle]);
  expect(rows.slice(-4).map(({ span: { spanId }, depth }) => [spanId, depth])).toEqual([
    ['9999', 9_999],
    ['a', 0],
    ['b', 1],
    ['own', 0],
  ]);
});

it('folds many equal failures with the spans below them, and keeps other attempts', () => {
  const failed = (statusText) => ({ name: 'POST b', isError: true, statusText });
  const attempts = Array.from({ length: 80 }, (_, index) => [
    span(`${index}`, 'a', index, failed('HTTP 503')),
    span(`below ${index}`, `${index}`, index),
  ]);
  const others = [span('timeout', 'a', 90, failed('timeout')), span('ok', 'a', 91, { name: 'POST b' })];
  const { rows } = traceWaterfallOf([span('a', undefined, 0), ...attempts.flat(), ...others]);
  expect(foldRepeats(rows).map((row) => [row.span.spanId, row.repeatCount])).toEqual([
    ['a', 0],
    ['0', 79],
    ['below 0', 0],
    ['timeout', 0],
    ['ok', 0],
  ]);
});

it("describes an attempt's instance, balancing policy and skipped instances", () => {
  const fields = {
    'holdfast.instance': 'b-2',
    'holdfast.attempt': 2,
    'holdfast.chosen_by': 'p2c',
    'holdfast.passed_over': 'b-1 (tried)',
  };
  const text = 'attempt 2, to b-2, chosen by p2c, skipped b-1 (tried)';
  expect(describeInstanceChoice(span('a', undefined, 0, { fields }))).toBe(text);
  expect(describeInstanceChoice(span('a', undefined, 0))).toBeUndefined();
});

it('builds a shell-safe curl command for the instance that got the request first', () => {
  const fields = { 'http.request.method': 'POST', 'url.path': "/x'; rm -rf /'" };
  const portOf = (instance: string) => (instance === 'a-1' ? 8080 : undefined);
  expect(curlCommandOf([span('a', undefined, 0, { fields })], portOf)).toBe(
    "curl -X POST 'http://localhost:8080/x%27;%20rm%20-rf%20/%27'",
  );
  const elsewhere = { 'http.request.method': 'GET', 'url.path': '@example.com/x' };
  expect(curlCommandOf([span('a', undefined, 0, { fields: elsewhere })], portOf)).toBe(
    "curl 'http://localhost:8080/@example.com/x'",
  );
  const command = { 'http.request.method': 'GET; reboot #', 'url.path': '/' };
  expect(curlCommandOf([span('a', undefined, 0, { fields: command })], portOf)).toBeUndefined();
  expect(curlCommandOf([span('a', undefined, 0, { fields, instance: 'gone' })], portOf)).toBeUndefined();
});
