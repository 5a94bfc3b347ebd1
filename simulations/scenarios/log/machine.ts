import type { StateMachine } from 'holdfast/replicated-log';
import { ByteReader, ByteWriter } from 'holdfast/std';

/** Texts per snapshot chunk. It is small, so that snapshots have several chunks. */
const chunkTexts = 20;

/** A list to which each command appends its text. The result is the text's index, from 0. */
export class AppendListStateMachine implements StateMachine {
  texts: string[] = [];

  apply(command: Uint8Array): Uint8Array {
    this.texts.push(Buffer.from(command).toString());
    const result = new ByteWriter(8);
    result.varint(this.texts.length - 1);
    return result.take();
  }

  snapshot(): () => Uint8Array | undefined {
    // The list is append-only, so the snapshot needs no copy.
    const { texts } = this;
    const { length } = texts;
    let at = 0;
    return () => {
      if (at === length) return undefined;
      const writer = new ByteWriter();
      for (const end = Math.min(length, at + chunkTexts); at < end; at++) writer.text(texts[at] ?? '');
      return writer.take();
    };
  }

  restore(chunks: readonly Uint8Array[]): void {
    this.texts = [];
    for (const chunk of chunks) {
      const reader = new ByteReader(chunk);
      while (!reader.done) this.texts.push(reader.text());
    }
  }
}

export function decodeListPosition(result: Uint8Array): number {
  return new ByteReader(result).varint();
}
