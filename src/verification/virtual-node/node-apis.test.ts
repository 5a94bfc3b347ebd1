import net from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { virtualizeNode } from './install.ts';

it.each([
  ['_writeGeneric', net.Socket.prototype],
  ['_unrefTimer', net.Socket.prototype],
  ['_normalizeArgs', net],
])('stops on a Node without %s, and leaves nothing patched', (name, target) => {
  const RealDate = Date;
  const descriptor = Object.getOwnPropertyDescriptor(target, name);
  const restore = () => void Object.defineProperty(target, name, descriptor);
  onTestFinished(restore);

  delete target[name];
  expect(virtualizeNode).toThrow(
    `The simulator depends on ${name}, which Node.js ${process.version} does not`,
  );
  expect(Date).toBe(RealDate);

  restore();
  using _virtual = virtualizeNode();
  expect(Date).not.toBe(RealDate);
});
