import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import {
  type BalancerVariant,
  balancerVariants,
  type LoadBalancerBenchResult,
  runLoadBalancerExperiment,
} from './experiment.ts';

const seeds = [1, 2, 3, 4, 5];
/** The success rates that Linkerd published for round robin, least loaded and peak EWMA. */
const published: Readonly<Record<string, string>> = {
  'round-robin alone': '95 %',
  'least-in-flight alone': '99 %',
  'p2c alone': '99.9 %',
};

/** Simulates one slow instance out of ten, and reports each balancer's success rate. */
export async function benchLoadBalancers(): Promise<void> {
  const measured = balancerVariants.map((variant) => ({ variant, result: total(variant) }));
  const lines = [
    '| policy | published | success | calls into the slow one | p50 ms | p99 ms | p99.9 ms |',
    '|---|---:|---:|---:|---:|---:|---:|',
    ...measured.map(({ variant, result }) => row(variant, result)),
  ];
  const shares = new Map(measured.map(({ variant, result }) => [variant.name, share(result)]));
  const alone = shares.get('p2c alone') as number;
  const whole = shares.get('all defaults') as number;
  writeBenchmarkReport('balance', [
    { title: 'One slow instance of ten, callers that wait 1 s', lines },
    {
      title: 'Summary',
      lines: [
        formatFigure('good responses with p2c alone (the best published: 99.9 %)', percent(alone)),
        formatFigure('good responses with all defaults', percent(whole)),
      ],
    },
    {
      title: 'Method',
      lines: [
        '`npm run bench -- balance`. The experiment of "Beyond Round Robin: Load Balancing for Latency"',
        '(Linkerd, 2016) after its description, in the simulator: ten instances that respond in 5 ms and',
        'an exponential tail (mean 10 ms), one of them 2 s slower from second 15 to 45 of 60; 500 calls',
        'a second at random intervals, in an open loop; a call that takes 1 s has failed. The',
        `published results are of its authors' own instances. ${seeds.length} seeds, all calls together;`,
        'virtual time, so that the same seeds give the same results on any machine. "alone": no retry, no',
        'ejection. Calls that are not idempotent are never repeated once sent.',
      ],
    },
  ]);
}

function total(variant: BalancerVariant): LoadBalancerBenchResult {
  const results = seeds.map((seed) => runLoadBalancerExperiment(variant, seed));
  const sum = (pick: (result: LoadBalancerBenchResult) => number): number =>
    results.reduce((all, result) => all + pick(result), 0);
  return {
    calls: sum(({ calls }) => calls),
    succeeded: sum(({ succeeded }) => succeeded),
    intoTheSlow: sum(({ intoTheSlow }) => intoTheSlow),
    p50Ms: sum(({ p50Ms }) => p50Ms) / seeds.length,
    p99Ms: sum(({ p99Ms }) => p99Ms) / seeds.length,
    p999Ms: sum(({ p999Ms }) => p999Ms) / seeds.length,
  };
}

const share = ({ succeeded, calls }: LoadBalancerBenchResult): number => succeeded / calls;
const percent = (value: number): string => `${(value * 100).toFixed(2)} %`;

function row({ name }: BalancerVariant, result: LoadBalancerBenchResult): string {
  const { intoTheSlow, p50Ms, p99Ms, p999Ms } = result;
  const quantiles = [p50Ms, p99Ms, p999Ms].map((ms) => Math.round(ms)).join(' | ');
  const perRun = Math.round(intoTheSlow / seeds.length);
  return `| ${name} | ${published[name] ?? ''} | ${percent(share(result))} | ${perRun} | ${quantiles} |`;
}
