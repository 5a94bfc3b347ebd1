import { expect, it } from 'vitest';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { traceSpanOfAttempt } from './call-spans.ts';

it('the span of an attempt records the skipped instances and the error', () => {
  const error = new HoldfastError('unavailable', 'a-2 refused the connection.');
  const attempt = {
    type: 'attempt-ended',
    service: 'a',
    instance: 'a-2',
    host: '::1',
    port: 80,
    operation: 'GET',
    attempt: 2,
    by: 'probe',
    endedAtMs: 30,
    latencyMs: 20,
    waitedMs: 20,
    path: '/x',
    result: 'error',
    status: undefined,
    error,
    passedOver: [
      { instance: 'a-1', why: 'tried' },
      { instance: 'a-3', why: 'ejected' },
    ],
    spanId: '00f067aa0ba902b7',
  } as const;
  const place = { traceId: '4bf92f3577b34da6a3ce929d0e0e4736', parent: undefined, offsetMs: 1_000 };
  expect(traceSpanOfAttempt(attempt, place)).toMatchObject({
    name: 'GET a',
    startMs: 1_010,
    endMs: 1_030,
    attributes: {
      'holdfast.chosen_by': 'probe',
      'holdfast.passed_over': 'a-1 (tried), a-3 (ejected)',
      'error.type': 'unavailable',
    },
    error: 'a-2 refused the connection.',
  });

  const toLeader = traceSpanOfAttempt({ ...attempt, service: 'a-2', by: 'p2c' }, place);
  expect(Object.keys(toLeader.attributes)).not.toContain('holdfast.chosen_by');
});
