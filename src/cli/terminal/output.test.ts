import { Writable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { TerminalOutput } from './output.ts';

class Reader extends Writable {
  readonly chunks: string[] = [];
  #release: (() => void) | undefined;
  stalled = false;

  override _write(chunk: Buffer, _: string, done: () => void): void {
    this.chunks.push(chunk.toString());
    if (this.stalled) this.#release = done;
    else done();
  }

  goOn(): void {
    this.stalled = false;
    this.#release?.();
  }
}

describe('TerminalOutput', () => {
  it('emits colour codes only when colour is enabled', () => {
    expect(new TerminalOutput(new Reader(), { colour: true }).paint('red', 'a')).toBe('\x1b[31ma\x1b[39m');
    expect(new TerminalOutput(new Reader(), { colour: false }).bold('a')).toBe('a');
  });

  it('strips terminal control sequences other than colours', () => {
    const reader = new Reader();
    new TerminalOutput(reader, { colour: true }).line('a\x1b[2J\x1b]0;title\x07b\n\x1b[31mc');
    expect(reader.chunks).toEqual(['a]0;titleb\n\x1b[31mc\x1b[0m\n']);
  });

  it('wraps lines on a terminal, but not on a pipe', () => {
    const text = 'a line that is longer than this terminal is wide';
    const output = (isTTY: boolean): [Reader, TerminalOutput] => {
      const reader = Object.assign(new Reader(), { isTTY, columns: 30 });
      return [reader, new TerminalOutput(reader, { colour: false })];
    };
    const [screen, atTerminal] = output(true);
    atTerminal.line(text);
    atTerminal.exact(text);
    atTerminal.write(atTerminal.beside('a-1 | ', text));
    expect(screen.chunks.join('')).toBe(
      'a line that is longer than\nthis terminal is wide\n' +
        `${text}\n` +
        'a-1 | a line that is longer\na-1 | than this terminal is\na-1 | wide\n',
    );
    const [pipe, elsewhere] = output(false);
    elsewhere.line(text);
    elsewhere.write(elsewhere.beside('a-1 | ', text));
    expect(pipe.chunks).toEqual([`${text}\n`, `a-1 | ${text}\n`]);
  });

  it('stops writing without an error after EPIPE', async () => {
    const reader = new Reader();
    const output = new TerminalOutput(reader, { colour: false, lossy: true });
    output.line('one');
    reader.destroy(new Error('EPIPE'));
    await expect.poll(() => output.open).toBe(false);
    output.line('two');
    expect(reader.chunks).toEqual(['one\n']);
  });

  it('drops lines for a stalled reader, and reports how many', () => {
    const reader = new Reader();
    const output = new TerminalOutput(reader, { colour: false, lossy: true });
    reader.stalled = true;
    const line = 'x'.repeat(limits.outputQueueBytesMax / 4);
    for (let count = 0; count < 100; count++) output.line(line);
    expect(reader.writableLength).toBeLessThan(limits.outputQueueBytesMax * 1.5);
    reader.goOn();
    output.line('next');
    expect(reader.chunks.slice(-2).join('')).toMatch(/^\.\.\. 9\d lines are not shown.*\nnext\n$/);
  });
});
