import { limits } from '../../limits.ts';
import { namesAnError } from './crash-output.ts';
import { describeProcessExit } from './describe.ts';
import type { SupervisorReport } from './supervisor.ts';

const timestamp = /\d{4}-\d\d-\d\d[T ][\d:.]+/g;

/**
 * Keeps the terminal from showing the error of a start again for each instance and each attempt. The log
 * files get every line.
 */
export class RepeatedFailures {
  readonly #ready = new Set<string>();
  /** The instances whose last start failed. */
  readonly #failing = new Set<string>();
  /** What processes have printed before they were ready, without the times. */
  readonly #shown = new Set<string>();

  /** Returns the lines of one write to show: all or none, so that a stack trace stays whole. */
  outputLines(instance: string, lines: readonly string[]): readonly string[] {
    if (this.#ready.has(instance)) return lines;

    const keys = lines.map((line) => line.replaceAll(timestamp, ''));
    const isFailure = this.#failing.has(instance) || lines.some((line) => namesAnError.test(line));
    if (isFailure && keys.every((key) => this.#shown.has(key))) return [];

    if (this.#shown.size > limits.startLinesRememberedMax) this.#shown.clear();
    for (const key of keys) this.#shown.add(key);
    return lines;
  }

  /** Returns what to show in place of `text`, which describes the report. */
  reportLines(instance: string, report: SupervisorReport, text: string): string[] {
    if (report.kind === 'drain-timeout') return [text];
    if (report.kind === 'ready') {
      this.#ready.add(instance);
      if (this.#failing.delete(instance)) this.#shown.clear();
      return [text];
    }

    const wasReady = this.#ready.delete(instance);
    const isFailedStart =
      report.kind === 'ended' && !wasReady && !report.exit.asked && report.exit.code !== null;
    if (!isFailedStart) return [text];
    if (this.#failing.has(instance)) return [];

    this.#failing.add(instance);
    const outlook = 'It is started again until it works, and only a different error is shown.';
    return [`${instance} ${describeProcessExit(report.exit)}. ${outlook}`];
  }
}
