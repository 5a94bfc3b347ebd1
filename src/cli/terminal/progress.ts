import { limits } from '../limits.ts';
import type { TerminalOutput } from './output.ts';
import { ansiEscapeCharacter } from './safe-line.ts';

/** Shows progress: a bar below the output on a terminal, and otherwise a line every 10 %. */
export class ProgressBar {
  readonly #output: TerminalOutput;
  #line = '';
  #shownMs = Number.NEGATIVE_INFINITY;
  #tenths = 0;

  constructor(output: TerminalOutput) {
    this.#output = output;
  }

  /** `share` is from 0 to 1. Redraws are throttled, so this may be called at any rate. */
  show(share: number, text: string): void {
    const percent = `${Math.floor(share * 100)} %`.padStart(5);
    if (!this.#output.terminal) {
      const tenths = Math.floor(share * 10);
      if (tenths > this.#tenths) this.#output.line(`${percent}  ${text}`);
      this.#tenths = tenths;
      return;
    }
    const nowMs = performance.now();
    if (nowMs - this.#shownMs < limits.progressPeriodMs) return;
    this.#shownMs = nowMs;
    const done = Math.round(share * limits.progressWidth);
    const bar = `${'#'.repeat(done)}${'.'.repeat(limits.progressWidth - done)}`;
    this.#line = `[${bar}]${percent}  ${text}`.slice(0, this.#output.columns - 1);
    this.#draw();
  }

  /** Shows work whose end is not known. It is throttled like `show`. */
  count(text: string): void {
    const { terminal, columns } = this.#output;
    const nowMs = performance.now();
    if (nowMs - this.#shownMs < (terminal ? limits.progressPeriodMs : limits.progressLinePeriodMs)) return;
    this.#shownMs = nowMs;

    if (terminal) {
      this.#line = text.slice(0, columns - 1);
      this.#draw();
    } else {
      this.#output.line(text);
    }
  }

  /** Hides the bar while any output prints. */
  above(print: () => void): void {
    this.#erase();
    print();
    this.#draw();
  }

  end(): void {
    this.#erase();
    this.#line = '';
  }

  #draw(): void {
    if (this.#line !== '') this.#output.write(`\r${ansiEscapeCharacter}[K${this.#line}`);
  }

  #erase(): void {
    if (this.#line !== '') this.#output.write(`\r${ansiEscapeCharacter}[K`);
  }
}
