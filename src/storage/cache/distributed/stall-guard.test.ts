import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { UnresponsiveNodeGuard } from './stall-guard.ts';

it('accepts a response that arrived while the event loop was blocked', async () => {
  const { port1, port2 } = new MessageChannel();
  onTestFinished(() => port1.close());
  const guard = new UnresponsiveNodeGuard('node', nodeHost({ faultsAllowed: false }).clock, 20);
  // After the event loop's check phase (`setImmediate`), timers fire before I/O callbacks.
  await new Promise(setImmediate);
  const response = guard.run(() => new Promise((resolve) => port2.once('message', resolve)));
  port1.postMessage('hit');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 40);
  expect(await response).toBe('hit');
});
