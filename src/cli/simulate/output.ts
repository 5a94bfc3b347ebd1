import {
  describeExplorationCoverage,
  describeExplorationFailures,
  describeIncompleteRun,
  failingFindingsOf,
  formatCounts,
  type SuiteResult,
} from '../../verification/simulate/index.ts';
import type { CommandInvocation } from '../invocation.ts';
import { formatPlainTable } from '../terminal/table.ts';

export const hasSuiteFailed = ({ summary: { result }, isStrict }: SuiteResult): boolean =>
  result === 'failed' || (isStrict && result === 'incomplete');

/** Prints a failure to the standard error, and a pass or the JSON to the standard output. */
export function printSimulationSuiteResult(invocation: CommandInvocation, result: SuiteResult): void {
  const { options, out, err } = invocation;
  const { summary } = result;
  const { exploration } = summary;
  const hasFindings = exploration !== undefined && failingFindingsOf(exploration).length > 0;
  const failure = hasFindings ? describeExplorationFailures(exploration) : result.failure;

  if (failure !== undefined) err.exact(failure);
  if (options.json) out.exact(JSON.stringify({ passed: !hasSuiteFailed(result), ...summary, failure }));
  else if (failure === undefined) showPass(invocation, result);
}

function showPass({ out }: CommandInvocation, { summary, elapsedMs }: SuiteResult): void {
  const { seeds, virtualMs, faults, warnings, traceHash, exploration } = summary;
  const explored = exploration?.outcomes ?? {};
  const phases = Object.entries({
    ...(exploration && { explored }),
    ...(seeds > 0 && { [exploration ? 'in random seeds' : 'outcomes']: summary.outcomes }),
  });
  const operations = Object.keys({ ...explored, ...summary.outcomes }).sort();
  const rows = operations.map((name) => [
    name,
    ...phases.map(([, outcomes]) => formatCounts(outcomes[name] ?? {})),
  ]);
  if (rows.length > 0)
    out.lines(formatPlainTable(out, `operation,${phases.map(([heading]) => heading)}`, rows));

  if (exploration) out.lines(describeExplorationCoverage(exploration));
  if (summary.rollout) {
    const { instances, rollbacks } = summary.rollout;
    out.line(`Replaced from the old release to the new one: ${instances.join(', ')}.`);
    out.line(`${rollbacks} of ${seeds} rollouts were rolled back.`);
  }
  if (seeds > 0) out.line(`Faults: ${formatCounts(faults) || 'none'}.`);
  for (const warning of warnings.slice(0, warnings.length - summary.untested.length))
    out.line(`Warning: ${warning}`);

  const count = (number: number): string => Math.round(number).toLocaleString('en');
  const elapsed = `${(elapsedMs / 1_000).toFixed(1)} s`;
  if (seeds > 0) {
    const passed = out.bold(`${count(seeds)} ${seeds === 1 ? 'seed' : 'seeds'} passed`);
    out.line(`${passed}: ${count(virtualMs / 1_000)} s of virtual time in ${elapsed}, trace ${traceHash}.`);
  } else if (exploration) out.line(`${out.bold('No failure was found')} in ${elapsed}.`);

  if (summary.result === 'incomplete') out.lines(describeIncompleteRun(summary));
}
