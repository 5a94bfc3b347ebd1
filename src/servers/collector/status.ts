import type { TelemetryForwarder } from './forward/forwarder.ts';
import type { TelemetryIntake } from './intake.ts';
import type { LogShipper } from './shipping/shipper.ts';
import { listTelemetryFileStartTimes, telemetryFileSizeBytes } from './store/folder.ts';
import type { TelemetryDropReason } from './store/writer.ts';

/** The parts of the collector that its status and its metrics describe. */
export interface CollectorStatusDependencies {
  readonly folder: string;
  readonly bytesMax: number;
  /** The number of removed files by reason, and the number abandoned as corrupt. */
  readonly lost: Readonly<Record<TelemetryDropReason | 'damaged', number>>;
  readonly intake: TelemetryIntake;
  readonly forwarder: TelemetryForwarder | undefined;
  readonly shippers: readonly LogShipper[];
}

/** Returns the collector's contents and losses, with their reasons, counted since the process started. */
export function collectorStatusOf({
  folder,
  bytesMax,
  lost,
  intake,
  forwarder,
  shippers,
}: CollectorStatusDependencies) {
  const slices = listTelemetryFileStartTimes(folder);
  const bytes = slices.reduce((total, startMs) => total + telemetryFileSizeBytes(folder, startMs), 0);
  const { damaged, ...dropped } = lost;
  const shipping = shippers.map(({ kind, tally, lagMs, error }) => [kind, { ...tally, lagMs, error }]);
  return {
    storage: { bytes, bytesMax, files: slices.length, oldestMs: slices[0], dropped, damaged },
    signals: intake.tallies,
    forwarding: forwarder && { ...forwarder.tally, waitingBytes: forwarder.waitingBytes },
    shipping: shipping.length === 0 ? undefined : Object.fromEntries(shipping),
  };
}
