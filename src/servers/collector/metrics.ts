import type { Meter } from '../../foundation/telemetry/index.ts';
import type { TelemetryIntakeCounters } from './intake.ts';
import { otlpSignals } from './otlp/decode.ts';
import type { LogShipper } from './shipping/shipper.ts';
import { type CollectorStatusDependencies, collectorStatusOf } from './status.ts';

const about = (name: string, unit: string, description: string) => ({
  name: `holdfast.collector.${name}`,
  unit,
  description,
});

/** Registers the collector's own metrics, which are the counters of `/v1/status`. */
export function registerCollectorMetrics(meter: Meter, parts: CollectorStatusDependencies): void {
  const { intake, lost, forwarder, shippers } = parts;
  const countOutcomes = (
    metric: ReturnType<typeof about>,
    countsOf: (tally: TelemetryIntakeCounters) => Record<string, number>,
  ) =>
    meter.total(metric, ['holdfast.signal', 'holdfast.outcome'], (report) => {
      for (const [signal, tally] of Object.entries(intake.tallies))
        for (const [outcome, count] of Object.entries(countsOf(tally))) report(count, signal, outcome);
    });
  countOutcomes(
    about('records', '{record}', 'Records received, by outcome: stored, or the reason for rejection.'),
    ({ stored, refused }) => ({ stored, ...refused }),
  );
  countOutcomes(
    about('requests.refused', '{request}', 'Rejected requests: invalid ones, and those shed under load.'),
    ({ badRequests, busyRequests }) => ({ bad: badRequests, busy: busyRequests }),
  );
  meter.total(
    about('received', 'By', 'Bodies of requests, as they came.'),
    ['holdfast.signal'],
    (report) => {
      for (const signal of otlpSignals) report(intake.tallies[signal].bytes, signal);
    },
  );
  meter.gauge(about('queue', 'By', 'Requests that are not stored yet.'), [], (report) =>
    report(intake.waitingBytes),
  );
  meter.gauge(about('disk', 'By', 'What is held, indexes included.'), [], (report) =>
    report(collectorStatusOf(parts).storage.bytes),
  );
  meter.total(
    about(
      'files.dropped',
      '{file}',
      'Files of telemetry that were removed to free disk space, or given up.',
    ),
    ['holdfast.outcome'],
    (report) => {
      for (const [reason, count] of Object.entries(lost)) report(count, reason);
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

function measureShipping(meter: Meter, shippers: readonly LogShipper[]): void {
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
