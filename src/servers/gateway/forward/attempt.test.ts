import { expect, it, vi } from 'vitest';
import { ForwardedAttempt } from './attempt.ts';

it('cuts the client off if a held error response has lost its end', () => {
  const forwarding = {
    request: { method: 'GET' },
    client: {},
    headOf: () => 'HTTP/1.1 500 Internal Server Error\r\ncontent-length: 9\r\n\r\n',
    respondedBadly() {},
    passHeld: vi.fn(),
    cutOff: vi.fn(),
  };
  const attempt = new ForwardedAttempt(forwarding, { instance: { incarnation: 'fixed' }, settled() {} });
  const reader = { status: 500, head: { valueOf: () => undefined } };
  const source = { reader, bodyEnd: { hasCome: false }, socket: { pause() {} } };
  attempt.responded(source, Buffer.from('part'), 0, 4);
  attempt.broken(source, new Error('The link is down.'));
  attempt.release();
  expect([forwarding.passHeld.mock.calls.length, forwarding.cutOff.mock.calls.length]).toEqual([0, 1]);
});
