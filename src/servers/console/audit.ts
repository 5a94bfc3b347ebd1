import { appendFileSync, mkdirSync, renameSync, statSync } from 'node:fs';
import path from 'node:path';
import { describeError } from '../../foundation/std/index.ts';
import type { Logger } from '../../foundation/telemetry/index.ts';
import { limits } from './limits.ts';

export interface AuditEntry {
  /** `kill toystore-order-3` */
  readonly action: string;
  /** The result in one sentence, or the reason for a refusal. */
  readonly outcome: string;
  /** The client's address. */
  readonly from: string;
}

/** Records each action from the page, with its client, in `actions.log` in the data folder and in the log. */
export class Audit {
  readonly #file: string | undefined;
  readonly #log: Logger;
  readonly #wallMs: () => number;

  constructor(folder: string | undefined, log: Logger, wallMs: () => number) {
    this.#file = folder === undefined ? undefined : path.join(folder, 'actions.log');
    this.#log = log;
    this.#wallMs = wallMs;
  }

  /** Records the outcome of `work`, or why it was refused, and passes its result on. */
  async record<Body>(
    action: string,
    from: string,
    work: Promise<Body>,
    outcomeOf: (body: Body) => string = () => 'accepted',
  ): Promise<Body> {
    const outcome = await work.then(outcomeOf, (error: unknown) => `refused: ${describeError(error)}`);
    this.write({ action, outcome, from });
    return work;
  }

  write(entry: AuditEntry): void {
    this.#log.info('action', { ...entry });
    if (this.#file === undefined) return;
    try {
      mkdirSync(path.dirname(this.#file), { recursive: true });
      const { size } = statSync(this.#file, { throwIfNoEntry: false }) ?? { size: 0 };
      if (size > limits.auditFileBytesMax) renameSync(this.#file, `${this.#file}.1`);
      const line = JSON.stringify({ at: new Date(this.#wallMs()).toISOString(), ...entry });
      appendFileSync(this.#file, `${line}\n`, { mode: 0o600 });
    } catch (error) {
      this.#log.error({ error: `The audit log cannot be written: ${String(error)}` });
    }
  }
}
