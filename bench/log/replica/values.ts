import type { StateMachine } from 'holdfast/replicated-log';
import { ByteReader, ByteWriter } from 'holdfast/std';

const chunkBytes = 256 * 1024;
const nothing = new Uint8Array(0);

/** A key-value state machine like etcd's. A command sets the value of one key. */
export class KeyValueStateMachine implements StateMachine {
  #values = new Map<string, Uint8Array>();

  get(key: string): Uint8Array | undefined {
    return this.#values.get(key);
  }

  apply(command: Uint8Array): Uint8Array {
    const reader = new ByteReader(command);
    this.#values.set(reader.text(), reader.rest());
    return nothing;
  }

  snapshot(): () => Uint8Array | undefined {
    const entries = [...this.#values];
    const writer = new ByteWriter(chunkBytes);
    let at = 0;
    return () => {
      for (; at < entries.length && writer.length < chunkBytes; at++) {
        const [key, value] = entries[at] as [string, Uint8Array];
        writer.text(key);
        writer.varint(value.byteLength);
        writer.bytes(value);
      }
      return writer.length === 0 ? undefined : writer.take();
    };
  }

  restore(chunks: readonly Uint8Array[]): void {
    this.#values = new Map();
    for (const chunk of chunks) {
      const reader = new ByteReader(chunk);
      while (!reader.done) this.#values.set(reader.text(), reader.view(reader.varint()));
    }
  }
}

const writer = new ByteWriter(4 * 1024);

export function encodePutCommand(key: string, value: Uint8Array): Uint8Array {
  writer.text(key);
  writer.bytes(value);
  return writer.take();
}
