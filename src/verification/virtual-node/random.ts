import crypto from 'node:crypto';
import type { AnyFunction, MonkeyPatchSet } from './patch.ts';
import type { VirtualProcess } from './process.ts';

export function seededBytes(process: VirtualProcess, count: number): Buffer {
  return Buffer.from(process.random(`${count} bytes`).bytes(count).buffer);
}

/**
 * Derives random numbers, bytes and UUIDs from the seed. Node's original functions still validate the
 * arguments.
 */
export function patchRandom(patches: MonkeyPatchSet): void {
  const { randomBytes, randomFillSync, randomInt } = crypto;
  const bytes = (process: VirtualProcess, count: number): Buffer =>
    seededBytes(process, randomBytes(count).length);
  const fill = (process: VirtualProcess, target: Uint8Array, offset = 0, count?: number): unknown => {
    randomFillSync(target, offset, count);
    const view = ArrayBuffer.isView(target) ? target : new Uint8Array(target);
    const unit = view.BYTES_PER_ELEMENT ?? 1;
    const length = count === undefined ? view.byteLength - offset * unit : count * unit;
    new Uint8Array(view.buffer, view.byteOffset + offset * unit, length).set(seededBytes(process, length));
    return target;
  };
  const integer = (process: VirtualProcess, first: number, second?: number): number => {
    const [min, max] = second === undefined ? [0, first] : [first, second];
    randomInt(min, max);
    return min + (seededBytes(process, 6).readUIntBE(0, 6) % (max - min));
  };
  patches.replace(Math, 'random', (process) => () => process.random('Math.random').fraction());
  patches.replace(crypto, 'randomBytes', withCallback(bytes));
  patches.replace(crypto, 'randomFill', withCallback(fill));
  patches.replace(crypto, 'randomFillSync', withCallback(fill));
  patches.replace(crypto, 'randomInt', withCallback(integer));
  patches.replace(crypto, 'randomUUID', (process) => () => uuid(process, 4));
  patches.replace(crypto, 'randomUUIDv7', (process) => () => uuid(process, 7));
  const webCrypto = Object.getPrototypeOf(crypto.webcrypto);
  patches.replace(webCrypto, 'randomUUID', (process) => () => uuid(process, 4));
  patches.replace(webCrypto, 'getRandomValues', (process) => (target) => fill(process, target));
}

/** Returns the result of `make`, or passes it to a callback if the last argument is one. */
function withCallback(make: AnyFunction): (process: VirtualProcess) => AnyFunction {
  return (process) =>
    (...args) => {
      const callback = typeof args.at(-1) === 'function' ? args.pop() : undefined;
      const result = make(process, ...args);
      if (callback === undefined) return result;
      return void process.deliver(Promise.resolve()).then(() => callback(null, result));
    };
}

function uuid(process: VirtualProcess, version: 4 | 7): string {
  const bytes = Buffer.from(process.random('uuid').bytes(16));
  if (version === 7) bytes.writeUIntBE(process.wallMs(), 0, 6);
  bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | (version << 4), 6);
  bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8);
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
