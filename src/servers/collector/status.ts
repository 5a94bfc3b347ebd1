import type { Forwarder, ForwardTally } from './forward/forwarder.ts';
import type { Intake, Tally } from './intake.ts';
import type { Signal } from './otlp/decode.ts';
import type { Shipper } from './shipping/shipper.ts';
import { bytesOf, slicesIn } from './store/folder.ts';
import type { DropReason, WriterEvent } from './store/writer.ts';

/** The collector's contents and losses, with their reasons, counted since the process started. */
export interface StatusResponse {
  readonly storage: {
    readonly bytes: number;
    readonly bytesMax: number;
    readonly files: number;
    /** The start of the oldest stored telemetry. */
    readonly oldestMs: number | undefined;
    /** Files that were removed. */
    readonly dropped: Readonly<Record<DropReason, number>>;
    /** The number of files abandoned as corrupt. */
    readonly damaged: number;
  };
  readonly signals: Readonly<Record<Signal, Tally>>;
  readonly forwarding: (ForwardTally & { readonly waitingBytes: number }) | undefined;
  /** By destination, if there is any. */
  readonly shipping:
    | Readonly<Record<string, Shipper['tally'] & Pick<Shipper, 'lagMs' | 'error'>>>
    | undefined;
}

export class Status {
  readonly #place: { readonly folder: string; readonly bytesMax: number };
  readonly #dropped: Record<DropReason, number> = { age: 0, budget: 0, 'full-disk': 0 };
  #damaged = 0;

  constructor(place: { readonly folder: string; readonly bytesMax: number }) {
    this.#place = place;
  }

  note(event: WriterEvent): void {
    if (event.type === 'dropped') this.#dropped[event.why] += 1;
    else this.#damaged += 1;
  }

  /** The number of removed files by reason, and the number of corrupt ones. */
  get lost(): Readonly<Record<DropReason | 'damaged', number>> {
    return { ...this.#dropped, damaged: this.#damaged };
  }

  /** The disk space in use. */
  get bytes(): number {
    return this.#bytesOf(slicesIn(this.#place.folder));
  }

  of({ tallies }: Intake, forwarder: Forwarder | undefined, shippers: readonly Shipper[]): StatusResponse {
    const { folder, bytesMax } = this.#place;
    const slices = slicesIn(folder);
    const shipping = shippers.map(({ kind, tally, lagMs, error }) => [kind, { ...tally, lagMs, error }]);
    return {
      storage: {
        bytes: this.#bytesOf(slices),
        bytesMax,
        files: slices.length,
        oldestMs: slices[0],
        dropped: this.#dropped,
        damaged: this.#damaged,
      },
      signals: tallies,
      forwarding: forwarder && { ...forwarder.tally, waitingBytes: forwarder.waitingBytes },
      shipping: shipping.length === 0 ? undefined : Object.fromEntries(shipping),
    };
  }

  #bytesOf(slices: readonly number[]): number {
    return slices.reduce((bytes, startMs) => bytes + bytesOf(this.#place.folder, startMs), 0);
  }
}
