import { expect, it } from 'vitest';
import type { LogFields } from '../fields.ts';
import type { Attributes } from '../metrics/metric.ts';
import { logRecordJson } from './logs.ts';

function attributesOf(fields: LogFields, bound: Attributes): unknown {
  const record = { wallMs: 1, level: 'info', text: ' "x"', fields, bound, trace: undefined } as const;
  return JSON.parse(logRecordJson(record)).attributes;
}

const text = (key: string, stringValue: string) => ({ key, value: { stringValue } });

it('a log record has the fields of its logger, then its own, each name once', () => {
  const bound = { service: 'B', zone: 'z' };
  expect(attributesOf({ a: 'x"', n: 1 }, bound)).toEqual([
    text('service', 'B'),
    text('zone', 'z'),
    text('a', 'x"'),
    { key: 'n', value: { intValue: '1' } },
  ]);
  expect(attributesOf({ a: 'x', service: 'A' }, bound)).toEqual([
    text('service', 'A'),
    text('zone', 'z'),
    text('a', 'x'),
  ]);
  expect(attributesOf({ none: null, half: 0.5, yes: true, list: [1] }, {})).toEqual([
    { key: 'half', value: { doubleValue: 0.5 } },
    { key: 'yes', value: { boolValue: true } },
    text('list', '[1]'),
  ]);
  expect(attributesOf({}, {})).toEqual([]);
});

it('a lone surrogate in a log record is replaced, so that the request stays valid', () => {
  const half = '\ud83d';
  const record = { wallMs: 1, level: 'info', text: ` ${half}`, bound: {}, trace: undefined } as const;
  const { body, attributes } = JSON.parse(logRecordJson({ ...record, fields: { [half]: `${half}x` } }));
  expect([body.stringValue, attributes]).toEqual(['\ufffd', [text('\ufffd', '\ufffdx')]]);
});
