import type { Meter } from '../../foundation/telemetry/index.ts';
import type { Forwarder } from './forward/forwarder.ts';
import type { Intake } from './intake.ts';
import { signals } from './otlp/decode.ts';
import type { Shipper } from './shipping/shipper.ts';
import type { Status } from './status.ts';

interface Parts {
  readonly intake: Intake;
  readonly status: Status;
  readonly forwarder: Forwarder | undefined;
  readonly shippers: readonly Shipper[];
}

const about = (name: string, unit: string, description: string) => ({
  name: `holdfast.collector.${name}`,
  unit,
  description,
});

/** Registers the collector's own metrics, which are the counters of `/v1/status`. */
export function measureCollector(meter: Meter, { intake, status, forwarder, shippers }: Parts): void {
  meter.total(
    about('records', '{record}', 'Records received, by outcome: stored, or the reason for rejection.'),
    ['holdfast.signal', 'holdfast.outcome'],
    (report) => {
      for (const signal of signals) {
        const { stored, refused } = intake.tallies[signal];
        report(stored, signal, 'stored');
        for (const [reason, count] of Object.entries(refused)) report(count, signal, reason);
      }
    },
  );
  meter.total(
    about('requests.refused', '{request}', 'Rejected requests: invalid ones, and those shed under load.'),
    ['holdfast.signal', 'holdfast.outcome'],
    (report) => {
      for (const signal of signals) {
        const { badRequests, busyRequests } = intake.tallies[signal];
        report(badRequests, signal, 'bad');
        report(busyRequests, signal, 'busy');
      }
    },
  );
  meter.total(
    about('received', 'By', 'Bodies of requests, as they came.'),
    ['holdfast.signal'],
    (report) => {
      for (const signal of signals) report(intake.tallies[signal].bytes, signal);
    },
  );
  meter.gauge(about('queue', 'By', 'Requests that are not stored yet.'), [], (report) =>
    report(intake.waitingBytes),
  );
  meter.gauge(about('disk', 'By', 'What is held, indexes included.'), [], (report) => report(status.bytes));
  meter.total(
    about(
      'files.dropped',
      '{file}',
      'Files of telemetry that were removed to free disk space, or given up.',
    ),
    ['holdfast.outcome'],
    (report) => {
      for (const [reason, count] of Object.entries(status.lost)) report(count, reason);
    },
  );
  if (shippers.length > 0) measureShipping(meter, shippers);
  if (forwarder === undefined) return;
  meter.total(
    about('forwarded', '{request}', 'Requests forwarded to the OTLP backend, by outcome.'),
    ['holdfast.outcome'],
    (report) => {
      for (const [outcome, count] of Object.entries(forwarder.tally)) report(count, outcome);
    },
  );
}

function measureShipping(meter: Meter, shippers: readonly Shipper[]): void {
  meter.total(
    about('shipping.records', '{record}', 'Log records that a destination stored or rejected.'),
    ['holdfast.destination', 'holdfast.outcome'],
    (report) => {
      for (const { kind, tally } of shippers)
        for (const [outcome, count] of Object.entries(tally)) report(count, kind, outcome);
    },
  );
  meter.gauge(
    about('shipping.lag', 's', 'The time since all log records were last shipped.'),
    ['holdfast.destination'],
    (report) => {
      for (const { kind, lagMs } of shippers) report(lagMs / 1_000, kind);
    },
  );
}
