// `v8.serialize` stores only the bytes of a typed array, and `v8.deserialize` makes it a view of the whole
// snapshot. These functions keep its `buffer` and `byteOffset` too, so views that share a buffer still do.

import { DefaultDeserializer, DefaultSerializer } from 'node:v8';
import { isMarkedAsUntransferable } from 'node:worker_threads';
import { MalformedBytes } from '../../foundation/std/index.ts';

type StoredView = [className: string, buffer: ArrayBufferLike, byteOffset: number, length: number];
type ViewClass = new (buffer: ArrayBufferLike, byteOffset: number, length: number) => ArrayBufferView;

class StateSerializer extends DefaultSerializer {
  _writeHostObject(view: NodeJS.ArrayBufferView): void {
    const { buffer, byteOffset, byteLength } = view;
    const length = view instanceof DataView ? byteLength : view.length;

    // Node's pool of small Buffers holds unrelated data, which must not be stored.
    const isPooled = isMarkedAsUntransferable(buffer);
    const stored: StoredView = isPooled
      ? [view.constructor.name, buffer.slice(byteOffset, byteOffset + byteLength), 0, length]
      : [view.constructor.name, buffer, byteOffset, length];
    this.writeValue(stored);
  }
}

class StateDeserializer extends DefaultDeserializer {
  _readHostObject(): ArrayBufferView {
    const [className, buffer, byteOffset, length] = this.readValue() as StoredView;
    if (className === 'Buffer') return Buffer.from(buffer, byteOffset, length);

    const View = Reflect.get(globalThis, className) as ViewClass;
    return new View(buffer, byteOffset, length);
  }
}

export function serializeState(value: unknown): Buffer {
  const serializer = new StateSerializer();
  serializer.writeHeader();
  serializer.writeValue(value);
  return serializer.releaseBuffer();
}

export function deserializeState(bytes: Buffer): unknown {
  const deserializer = new StateDeserializer(bytes);
  try {
    deserializer.readHeader();
  } catch {
    // The header is only the version of V8's format, and V8 reads every earlier one.
    throw new MalformedBytes(
      `A later major version of Node wrote the snapshot, and Node ${process.versions.node} cannot read it. ` +
        'Run all replicas on that later Node.',
    );
  }
  return deserializer.readValue();
}
