import type { DrillPhase, DrillReport } from '../../../../operations/control/index.ts';
import type { ChartAnnotation } from '../../wire.ts';
import { Chart } from '../parts/chart.tsx';
import { formatCount, formatDuration, formatRate, formatTimeOfDay } from '../parts/format.ts';
import { Gauge } from '../parts/gauge.tsx';
import type { DrillProgress } from './progress.ts';

const phases: readonly (readonly [DrillPhase, string])[] = [
  ['warming-up', 'Warm-up'],
  ['breaking', 'Injecting faults'],
  ['healing', 'Recovering'],
  ['calming-down', 'Cool-down'],
  ['checking', 'Checking'],
];

interface ProgressProps {
  readonly progress: DrillProgress;
  /** Other events during the drill, such as manual actions. */
  readonly others: readonly ChartAnnotation[];
}

/** Shows a drill's progress and its verdict. */
export function DrillProgressView({ progress, others }: ProgressProps) {
  const { drill, system, startedMs, lastMs, chartedToMs, report, timesMs, isOver, isLeftBroken } = progress;
  const marks = [
    ...progress.marks,
    ...others.filter(
      ({ kind, atMs }) => (kind === 'action' || kind === 'died') && atMs >= startedMs && atMs <= lastMs,
    ),
  ].toSorted((a, b) => a.atMs - b.atMs);
  const shape = { timesMs, marks, fromMs: startedMs, toMs: chartedToMs };
  const reached = phases.findIndex(([phase]) => phase === progress.phase);
  return (
    <article className="course">
      <header>
        <h2>
          {drill} of {system}
        </h2>
        <time>{formatTimeOfDay(startedMs)}</time>
      </header>
      {isOver ? (
        <Verdict report={report} isLeftBroken={isLeftBroken} />
      ) : (
        <ol className="phases">
          {phases.map(([phase, words], index) => (
            <li
              key={phase}
              aria-current={index === reached ? 'step' : undefined}
              data-done={index < reached || undefined}
            >
              {words}
            </li>
          ))}
        </ol>
      )}
      <Chart
        {...shape}
        title="Client latency"
        show={formatDuration}
        topMin={100}
        showsPeak
        series={[{ name: 'slowest', tone: 'data', values: progress.slowestMs }]}
      />
      <Chart
        {...shape}
        title="Client requests"
        show={formatRate}
        topMin={10}
        height={120}
        series={[
          { name: 'responses/s', tone: 'data', values: progress.responsesPerS },
          { name: 'errors/s', tone: 'bad', values: progress.errorsPerS },
        ]}
      />
      <ol className="steps">
        {marks.map(({ atMs, kind, text }) => (
          <li key={`${atMs} ${text}`} data-kind={kind}>
            <time>{((atMs - startedMs) / 1_000).toFixed(1)} s</time> {text}
          </li>
        ))}
      </ol>
    </article>
  );
}

function Verdict({ report, isLeftBroken }: Pick<DrillProgress, 'report' | 'isLeftBroken'>) {
  if (report === undefined) {
    return (
      <p className="verdict" role="status">
        <strong>Stopped</strong> There is no verdict.{' '}
        {isLeftBroken ? 'Some instances have not recovered: see Instances.' : 'All faults are removed.'}
      </p>
    );
  }
  const { ok, operations, errors, longestStallMs, checks, system, drill } = report;
  const isBroken = checks.some(({ counterExample = [] }) => counterExample.length > 0);
  const failure = isBroken ? 'a guarantee was violated' : 'a guarantee could not be checked';
  return (
    <section className="verdict" data-ok={ok} aria-label="Verdict">
      <p role="status">
        <strong>{ok ? 'Passed: all guarantees held' : `Failed: ${failure}`}</strong>
      </p>
      <dl>
        <Gauge name="Operations" value={formatCount(operations)} />
        <Gauge name="Errors seen by clients" value={formatCount(errors)} />
        <Gauge name="Longest stall" value={formatDuration(longestStallMs)} />
      </dl>
      <ul className="checks">
        {checks.map((check) => (
          <CheckItem key={check.name} {...check} />
        ))}
      </ul>
      <a href={`/reports/${system}-${drill}.html`}>Full report</a>
    </section>
  );
}

function CheckItem({ name, notJudged, counterExample = [] }: DrillReport['checks'][number]) {
  const isBroken = counterExample.length > 0;
  const outcome = isBroken ? 'broken' : notJudged === undefined ? 'kept' : 'not judged';
  return (
    <li data-outcome={outcome}>
      {name} <b>{outcome}</b>
      {notJudged !== undefined && <p>{notJudged}</p>}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users need to scroll it. */}
      {isBroken && <pre tabIndex={0}>{counterExample.join('\n')}</pre>}
    </li>
  );
}
