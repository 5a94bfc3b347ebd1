import { describe, expect, it } from 'vitest';
import {
  codeOfGrpcStatus,
  describeError,
  type ErrorCode,
  errorCodes,
  HoldfastError,
  stackOf,
} from './index.ts';

const codes = Object.keys(errorCodes) as ErrorCode[];

describe('error codes', () => {
  it('error codes are the sixteen of gRPC, numbered 1 to 16', () => {
    const numbers = codes.map((code) => errorCodes[code].grpc).sort((left, right) => left - right);
    expect(numbers).toEqual(Array.from({ length: 16 }, (_, index) => index + 1));
  });

  it('error codes round-trip through their gRPC status, and other numbers map to unknown', () => {
    for (const code of codes) expect(codeOfGrpcStatus(errorCodes[code].grpc)).toBe(code);
    for (const status of [0, 17, -1, 2.5, Number.NaN]) expect(codeOfGrpcStatus(status)).toBe('unknown');
  });

  it('error codes all map to an HTTP status from 400 to 599', () => {
    for (const code of codes) {
      expect(errorCodes[code].httpStatus).toBeGreaterThanOrEqual(400);
      expect(errorCodes[code].httpStatus).toBeLessThan(600);
    }
  });
});

describe('HoldfastError', () => {
  it('takes its statuses and retry defaults from its code', () => {
    const error = new HoldfastError('unavailable', 'No instance is there.');
    expect(error).toBeInstanceOf(Error);
    expect(error.name).toBe('HoldfastError');
    expect(error).toMatchObject({ code: 'unavailable', retryable: true, mayHaveExecuted: true });
    expect([error.httpStatus, error.grpcStatus, error.retryAfterMs]).toEqual([503, 14, undefined]);
    expect('cause' in error).toBe(false);
  });

  it('lets options override the defaults of its code', () => {
    const cause = new Error('ECONNREFUSED');
    const error = new HoldfastError('unavailable', 'Refused.', {
      cause,
      mayHaveExecuted: false,
      retryable: false,
      retryAfterMs: 0,
    });
    expect(error).toMatchObject({ cause, mayHaveExecuted: false, retryable: false, retryAfterMs: 0 });
  });
});

describe('describeError', () => {
  it('lists the causes, outermost first', () => {
    const root = new Error('connect ECONNREFUSED 127.0.0.1:8080');
    const error = new HoldfastError('unavailable', 'Cannot reach echo-a', { cause: root });
    expect(describeError(error)).toBe('Cannot reach echo-a: connect ECONNREFUSED 127.0.0.1:8080');
  });

  it('omits a cause that repeats the message', () => {
    expect(describeError(new Error('broken', { cause: new Error('broken') }))).toBe('broken');
  });

  it('falls back to the code, name or inner errors when the message is empty', () => {
    const refused = Object.assign(new Error(''), { code: 'ECONNREFUSED' });
    expect(describeError(refused)).toBe('ECONNREFUSED');
    expect(describeError(new TypeError(''))).toBe('TypeError');
    const both = new AggregateError([new Error('refused ::1'), new Error('refused 127.0.0.1')]);
    expect(describeError(both)).toBe('refused ::1, refused 127.0.0.1');
  });

  it('describes thrown values that are not errors', () => {
    expect(describeError('text')).toBe('text');
    expect(describeError(undefined)).toBe('');
    expect(describeError(null)).toBe('');
    expect(describeError(7)).toBe('7');
    expect(describeError(new Error('with', { cause: 'text' }))).toBe('with: text');
  });

  it('describes a thrown plain object by its message, or else by its scalar fields', () => {
    expect(describeError({ code: 402, message: 'card expired', cause: new Error('no') })).toBe(
      'card expired (402): no',
    );
    expect(describeError({ error: { message: 'declined' } })).toBe('declined');
    expect(describeError({ status: 402, apiKey: 'x', request: { a: 1 } })).toBe(
      '{"status":402,"apiKey":"[redacted]","request":"[...]"}',
    );
    expect(describeError(Object.create(null))).toBe('{}');
  });

  it('terminates on circular causes', () => {
    const error = new Error('one');
    const other = new Error('two', { cause: error });
    error.cause = other;
    expect(describeError(error)).toBe('one: two: one: two: one');
  });
});

it('stackOf joins the stacks of an error and its causes', () => {
  const error = new Error('outer', {
    cause: new AggregateError([new TypeError('inner'), { message: 'plain' }]),
  });
  expect(stackOf(error)).toMatch(
    /^Error: outer\n +at .*errors\.test.*Caused by: TypeError: inner\n +at .*Caused by: plain$/s,
  );
  expect(stackOf({ message: 'plain' })).toBeUndefined();
});

it('describes a thrown list of errors', () => {
  expect(describeError([{ message: 'No such user' }, { message: 'Too deep' }])).toBe(
    'No such user, Too deep',
  );
});
