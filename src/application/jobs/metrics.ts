import type { ServiceContext } from '../service/index.ts';
import type { QueueStatus } from './wire.ts';

export interface JobMetrics {
  /** The gauges report the last status set here. */
  queues: readonly QueueStatus[];
  started(name: string, jobs: readonly { readonly due: number }[]): void;
  ended(name: string, outcome: 'succeeded' | 'failed'): void;
}

const info = (name: string, unit: string, description: string) => ({
  name: `holdfast.jobs.${name}`,
  unit,
  description,
});

export function jobMetrics({ meter, host }: ServiceContext): JobMetrics {
  // The label is not called `job`, because Prometheus adds a label of that name to every series.
  const labels = ['queue'];
  const delay = meter.histogram(info('start.delay', 's', 'From the due time to the claim.'), labels);
  const attempts = meter.counter(info('attempts', '{attempt}', 'Attempts that have ended.'), [
    ...labels,
    'outcome',
  ]);

  const metrics: JobMetrics = {
    queues: [],
    started(name, jobs) {
      const series = delay.of(name);
      const nowMs = host.clock.wallMs();
      for (const { due } of jobs) series.record(Math.max(0, nowMs - due) / 1_000);
    },
    ended: (name, outcome) => attempts.of(name, outcome).add(1),
  };

  meter.gauge(info('stored', '{job}', 'Jobs in the table.'), [...labels, 'state'], (report) => {
    for (const queue of metrics.queues)
      for (const state of ['delayed', 'due', 'running', 'dead'] as const)
        report(queue[state], queue.name, state);
  });

  meter.gauge(info('age', 's', 'How long the oldest due job has been waiting.'), labels, (report) => {
    for (const { name, ageMs } of metrics.queues) report(ageMs / 1_000, name);
  });

  return metrics;
}
