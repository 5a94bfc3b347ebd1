import type {
  ControlActionResult,
  ProcessAction,
  ProcessStatusRow,
  ShutdownResponse,
} from '../../../operations/control/index.ts';
import { limits } from '../../limits.ts';
import { plural } from '../../terminal/text.ts';
import type { ProcessExit, SupervisedProcessStatus, SupervisorReport } from './supervisor.ts';

/** The messages about processes, kept together so that they are consistent. */

export function describeProcessExit({ code, signal }: ProcessExit): string {
  if (signal !== null) return `killed by ${signal}`;
  return code === null ? 'could not be started' : `exited with code ${code}`;
}

/** Explains why a process is down or unhealthy. Returns undefined if it is healthy. */
export function processProblemText(
  view: SupervisedProcessStatus,
  reason: string | undefined,
): string | undefined {
  const { state, failures, lastExit } = view;
  if (lastExit === undefined || failures === 0) return undefined;
  if (['ready', 'ejected', 'paused', 'stopped'].includes(state)) return undefined;
  const why = reason === undefined ? '' : `: ${reason}`;
  return `${describeProcessExit(lastExit)}${failures > 1 ? `, ${failures} times` : ''}${why}`;
}

/** Appends the undo command for a terminal, where the console would show a button. */
export function withUndoCommand({ text, undo }: Pick<ControlActionResult, 'text' | 'undo'>): string {
  return undo === undefined ? text : `${text} Undo it with: ${undo}`;
}

/** Explains why an action does not apply now. Returns undefined if it does. */
export function processActionRefusal(
  instance: string,
  action: ProcessAction,
  view: SupervisedProcessStatus,
): ControlActionResult | undefined {
  const { state, pid } = view;
  const alive = pid !== undefined;
  const already = (text: string): ControlActionResult => ({ instance, ok: true, text });
  const impossible = (text: string, undo?: string): ControlActionResult => ({
    instance,
    ok: false,
    text,
    undo,
  });
  switch (action) {
    case 'stop':
      return state === 'stopped' ? already(`${instance} is stopped already.`) : undefined;
    case 'start':
      if (state === 'ready' || state === 'starting')
        return already(`${instance} runs already (pid ${pid}).`);
      if (state === 'ejected')
        return impossible(`${instance} is ejected (pid ${pid}).`, `npx holdfast restore ${instance}`);
      if (state !== 'paused') return undefined;
      return impossible(`${instance} is paused (pid ${pid}).`, `npx holdfast resume ${instance}`);
    case 'restart':
      return undefined;
    case 'kill':
      return alive ? undefined : impossible(`${instance} does not run.`);
    case 'pause':
      if (state === 'paused') return already(`${instance} is paused already (pid ${pid}).`);
      if (state === 'draining') return impossible(`${instance} is stopping.`);
      return alive ? undefined : impossible(`${instance} does not run.`);
    case 'resume':
      return state === 'paused' ? undefined : impossible(`${instance} is not paused.`);
    case 'eject':
      if (state === 'ready') return undefined;
      if (state === 'ejected') return already(`${instance} is ejected already.`);
      return impossible(`${instance} takes no calls now: it is ${state}.`);
    case 'restore':
      if (state === 'ejected') return undefined;
      if (state === 'ready') return already(`${instance} is not ejected.`);
      return impossible(`${instance} takes no calls now: it is ${state}.`);
  }
}

/** Returns the log line of `up` for a change in a process's state. */
export function supervisorReportText(
  instance: string,
  report: SupervisorReport,
  reason: string | undefined,
): string {
  switch (report.kind) {
    case 'ready': {
      const again = report.restarts > 0 ? ' again' : '';
      const took = formatDuration(report.tookMs);
      return `${instance} is ready${again} (pid ${report.pid}), ${took} after its start.`;
    }
    case 'stopped':
      return report.exit.code === 0
        ? `${instance} has stopped.`
        : `${instance} has stopped (${describeProcessExit(report.exit)}).`;
    case 'ended': {
      const { exit, againInMs } = report;
      if (againInMs === 0) return `${instance} has stopped and starts again.`;
      const because = exit.asked || exit.signal !== null || reason === undefined ? '' : `: ${reason}`;
      const verb = exit.signal === null ? '' : 'was ';
      return `${instance} ${verb}${describeProcessExit(exit)}${because}. It starts again in ${againInMs} ms.`;
    }
    case 'drain-timeout':
      return `${instance} did not stop within ${formatDuration(report.afterMs)}: it is killed.`;
  }
}

/** Formats how many processes are ready, such as `18 of 20 are ready after 15.8 s`. */
export function describeReadyProcesses(
  rows: readonly Pick<ProcessStatusRow, 'state'>[],
  tookMs: number,
): string {
  const ready = rows.filter(({ state }) => state === 'ready').length;
  return `${ready} of ${rows.length} are ready after ${formatDuration(tookMs)}`;
}

/** Names the processes that startup still waits for. */
export function describeSlowStartup(
  rows: readonly Pick<ProcessStatusRow, 'instance' | 'state'>[],
  tookMs: number,
): string {
  const missing = rows.filter(({ state }) => state !== 'ready').map(({ instance }) => instance);
  const named = missing.slice(0, limits.slowNamedMax);
  const more = missing.length > named.length ? ` and ${missing.length - named.length} more` : '';
  const logs = `npx holdfast logs ${named.join(' ')}`;
  const ready = describeReadyProcesses(rows, tookMs);
  return `${ready}. Still starting: ${named.join(', ')}${more}. Wait, or see why: ${logs}`;
}

export const describeStoppedProcesses = ({ stopped, tookMs }: ShutdownResponse): string =>
  `Stopped ${plural(stopped, 'process', 'processes')} in ${formatDuration(tookMs)}.`;

/** Formats a duration, such as `0.9 s`, `12 s` or `40 ms`. */
export function formatDuration(ms: number): string {
  return ms < 100 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1).replace(/\.0$/, '')} s`;
}
