import { Writable } from 'node:stream';
import { expect, it } from 'vitest';
import { TerminalOutput } from './output.ts';
import { ProgressBar } from './progress.ts';

class Screen extends Writable {
  readonly columns = 40;
  readonly isTTY: boolean;
  text = '';

  constructor(isTTY: boolean) {
    super();
    this.isTTY = isTTY;
  }

  override _write(chunk: Buffer, _: string, done: () => void): void {
    this.text += String(chunk);
    done();
  }
}

it('draws a progress bar below the output on a terminal, and erases it at the end', () => {
  const screen = new Screen(true);
  const output = new TerminalOutput(screen, { colour: false });
  const progress = new ProgressBar(output);
  progress.show(0.5, 'half of it, and a text that would not fit');
  const bar = `\r\x1b[K[${'#'.repeat(15)}${'.'.repeat(15)}] 50 %`;
  expect(screen.text).toBe(`${bar}  `);
  progress.above(() => output.line('news'));
  expect(screen.text).toBe(`${bar}  \r\x1b[Knews\n${bar}  `);
  progress.end();
  expect(screen.text.endsWith(`${bar}  \r\x1b[K`)).toBe(true);
});

it('prints a line every 10 percent when the output is not a terminal', () => {
  const screen = new Screen(false);
  const progress = new ProgressBar(new TerminalOutput(screen, { colour: false }));
  for (let count = 0; count <= 40; count++) progress.show(count / 100, `${count} of 100`);
  progress.end();
  expect(screen.text).toBe(' 10 %  10 of 100\n 20 %  20 of 100\n 30 %  30 of 100\n 40 %  40 of 100\n');
});
