import type { StateMachine } from '../machine.ts';

/** A list to which each command appends its text. The result is the text's index, from 0. */
export class ListStateMachine implements StateMachine {
  texts: string[] = [];

  apply(command: Uint8Array): Uint8Array {
    this.texts.push(Buffer.from(command).toString());
    return Buffer.from(`${this.texts.length - 1}`);
  }

  /** Returns the snapshot, with one chunk for each text in the list. */
  snapshot(): () => Uint8Array | undefined {
    const texts = [...this.texts];
    return () => {
      const text = texts.shift();
      return text === undefined ? undefined : Buffer.from(text);
    };
  }

  /** The text `!unstorable` prevents snapshots, until another text that begins with `!` follows it. */
  snapshotProblem(): string | undefined {
    const marker = this.texts.findLast((text) => text.startsWith('!'));
    return marker === '!unstorable' ? 'The list is unstorable.' : undefined;
  }

  restore(chunks: readonly Uint8Array[]): void {
    this.texts = chunks.map((chunk) => Buffer.from(chunk).toString());
  }
}
