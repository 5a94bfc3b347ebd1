import { expect, it } from 'vitest';
import { telemetrySourceLabelOf } from './sender.ts';

it('prefixes the service name when the instance name does not contain it', () => {
  expect(telemetrySourceLabelOf({ service: 'echo-a', instance: 'echo-a-1' })).toBe('echo-a-1');
  expect(telemetrySourceLabelOf({ service: 'billing', instance: '030135a5' })).toBe('billing 030135a5');
});
