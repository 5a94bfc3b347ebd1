import { expect, it } from 'vitest';
import { senderOf } from './sender.ts';

it('names the service where the instance does not', () => {
  expect(senderOf({ service: 'echo-a', instance: 'echo-a-1' })).toBe('echo-a-1');
  expect(senderOf({ service: 'billing', instance: '030135a5' })).toBe('billing 030135a5');
});
