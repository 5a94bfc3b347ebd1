import { expect, it } from 'vitest';
import { frameOf } from '../../../network/grpc/index.ts';
import { GrpcMessageSizeChecker } from './message-sizes.ts';

it.each([1, 2, 3, 7, 1_000])('finds the first message that is too large, in parts of %i bytes', (part) => {
  const within = [0, 300, 1, 299].map((size) => frameOf(Buffer.alloc(size, 0xff)));
  const bytes = Buffer.concat([...within, frameOf(Buffer.alloc(301))]);
  const sizes = new GrpcMessageSizeChecker(300);
  let at = 0;
  while (sizes.take(bytes.subarray(at, at + part))) at += part;
  const prefixEnd = Buffer.concat(within).length + 5;
  expect([at < prefixEnd, at + part >= prefixEnd]).toEqual([true, true]);
});
