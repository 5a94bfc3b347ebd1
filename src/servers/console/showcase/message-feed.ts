import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { type MessageStreamLine, messageStreamPath } from '../../../application/service/index.ts';
import type { TimedMessageEvent } from '../../../foundation/host/index.ts';
import {
  isConnectionRefused,
  type ProcessStatusRow,
  sendControlRequest,
} from '../../../operations/control/index.ts';
import { limits } from './limits.ts';
import { consoleTopics, type Liveness } from './noted-states.ts';

/** The clock of the processes' message records, which is the same in all processes of a machine. */
export const machineTimeMs = (): number => Number(process.hrtime.bigint()) / 1e6;

/** A period in which a process may have run without being recorded. */
export interface RecordGap {
  readonly instance: string;
  readonly fromMs: number;
  /** Infinite while the gap lasts. */
  readonly toMs: number;
}

/**
 * Reads the message record of one instance for as long as a page is open, through its restarts. A process
 * that is down sends and receives nothing, so its downtime is not a gap. The feed adds whether it is up.
 */
export class MessageFeed {
  readonly #row: ProcessStatusRow;
  readonly #clusterKey: string;
  readonly #onEvent: (event: TimedMessageEvent) => void;
  #gaps: RecordGap[] = [];
  /** Set while the process may run unrecorded. */
  #unrecordedSinceMs: number | undefined = machineTimeMs();
  /** When the process was last known to be down, unless it has been recorded since. */
  #downAtMs: number | undefined;
  #liveness: Liveness = 'unknown';

  constructor(row: ProcessStatusRow, clusterKey: string, onEvent: (event: TimedMessageEvent) => void) {
    this.#row = row;
    this.#clusterKey = clusterKey;
    this.#onEvent = onEvent;
  }

  get gaps(): readonly RecordGap[] {
    if (this.#unrecordedSinceMs === undefined) return this.#gaps;
    return [
      ...this.#gaps,
      { instance: this.#row.instance, fromMs: this.#unrecordedSinceMs, toMs: Infinity },
    ];
  }

  async follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#read(signal).catch((error: unknown) => {
        if (!isConnectionRefused(error)) return;
        this.#closeGap(this.#noteDown());
      });
      await setTimeout(limits.reconnectPauseMs);
    }
  }

  async #read(signal: AbortSignal): Promise<void> {
    const request = { port: this.#row.port, key: this.#clusterKey, path: messageStreamPath };
    const response = await sendControlRequest(request, signal);
    try {
      for await (const line of createInterface(response)) this.#take(JSON.parse(line));
    } finally {
      // A stream breaks off without its last line only when the process dies.
      if (this.#unrecordedSinceMs === undefined) this.#noteDown();
    }
  }

  #take(line: MessageStreamLine): void {
    if (line.type === 'ended') {
      this.#unrecordedSinceMs = line.atMs;
      this.#noteLiveness('unknown', line.atMs);
    } else if (line.type === 'begun') {
      if (!line.isFromStart) this.#unrecordedSinceMs ??= this.#downAtMs;
      this.#downAtMs = undefined;
      this.#closeGap(line.atMs);
      this.#noteLiveness('up', line.atMs);
    } else this.#onEvent(line);
  }

  /** Returns the time. */
  #noteDown(): number {
    this.#downAtMs = machineTimeMs();
    this.#noteLiveness('down', this.#downAtMs);
    return this.#downAtMs;
  }

  #noteLiveness(state: Liveness, atMs: number): void {
    if (state !== this.#liveness)
      this.#onEvent({ type: 'state', topic: consoleTopics.liveness, state, atMs });
    this.#liveness = state;
  }

  #closeGap(toMs: number): void {
    const fromMs = this.#unrecordedSinceMs;
    this.#unrecordedSinceMs = undefined;
    if (fromMs === undefined) return;
    this.#gaps = [...this.#gaps, { instance: this.#row.instance, fromMs, toMs }].slice(-limits.gapsMax);
  }
}
