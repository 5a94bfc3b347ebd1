import { describe, expect, it } from 'vitest';
import { type ProcessState, processActions } from '../../../operations/control/index.ts';
import {
  describeProcessExit,
  describeSlowStartup,
  formatDuration,
  processActionRefusal,
  processProblemText,
  supervisorReportText,
} from './describe.ts';
import type { ProcessExit, SupervisedProcessStatus, SupervisorReport } from './supervisor.ts';

const crash: ProcessExit = { pid: 7, code: 1, signal: null, asked: false };

const view = (
  state: ProcessState,
  more: Partial<SupervisedProcessStatus> = {},
): SupervisedProcessStatus => ({
  state,
  sinceMs: 0,
  pid: state === 'stopped' || state === 'backing-off' ? undefined : 7,
  known: state === 'ready',
  restarts: 0,
  failures: 0,
  lastExit: undefined,
  ...more,
});

describe('process status messages', () => {
  it('names the first three processes that are still starting', () => {
    const rows = ['a-1', 'b-1', 'b-2', 'b-3', 'b-4'].map((instance, index) => ({
      instance,
      state: index === 0 ? ('ready' as const) : ('starting' as const),
    }));
    expect(describeSlowStartup(rows, 15_900)).toBe(
      '1 of 5 are ready after 15.9 s. Still starting: b-1, b-2, b-3 and 1 more. ' +
        'Wait, or see why: npx holdfast logs b-1 b-2 b-3',
    );
  });

  it.each<[ProcessExit, string]>([
    [crash, 'exited with code 1'],
    [{ ...crash, code: null, signal: 'SIGKILL' }, 'killed by SIGKILL'],
    [{ ...crash, code: null }, 'could not be started'],
  ])('describes the exit %j', (exit, expected) => {
    expect(describeProcessExit(exit)).toBe(expected);
  });

  it.each<[SupervisedProcessStatus, string | undefined, string | undefined]>([
    [view('ready'), 'Error: boom', undefined],
    [
      view('backing-off', { lastExit: crash, failures: 1 }),
      'Error: boom',
      'exited with code 1: Error: boom',
    ],
    [view('starting', { lastExit: crash, failures: 3 }), undefined, 'exited with code 1, 3 times'],
    [view('ready', { lastExit: crash, failures: 1 }), 'Error: boom', undefined],
    [view('starting', { lastExit: { ...crash, asked: true } }), 'Error: boom', undefined],
  ])('describes the problem of a process in the state %j', (given, reason, expected) => {
    expect(processProblemText(given, reason)).toBe(expected);
  });

  it.each<[SupervisorReport, string]>([
    [{ kind: 'ready', pid: 7, restarts: 0, tookMs: 210 }, 'a-1 is ready (pid 7), 0.2 s after its start.'],
    [
      { kind: 'ready', pid: 7, restarts: 2, tookMs: 40 },
      'a-1 is ready again (pid 7), 40 ms after its start.',
    ],
    [{ kind: 'stopped', exit: { ...crash, code: 0 } }, 'a-1 has stopped.'],
    [{ kind: 'stopped', exit: crash }, 'a-1 has stopped (exited with code 1).'],
    [
      { kind: 'ended', exit: crash, againInMs: 50 },
      'a-1 exited with code 1: Error: boom. It starts again in 50 ms.',
    ],
    [
      { kind: 'ended', exit: { ...crash, code: null, signal: 'SIGKILL' }, againInMs: 50 },
      'a-1 was killed by SIGKILL. It starts again in 50 ms.',
    ],
    [{ kind: 'ended', exit: { ...crash, asked: true }, againInMs: 0 }, 'a-1 has stopped and starts again.'],
    [{ kind: 'drain-timeout', afterMs: 12_000 }, 'a-1 did not stop within 12 s: it is killed.'],
  ])('describes the supervisor report %j', (report, expected) => {
    expect(supervisorReportText('a-1', report, 'Error: boom')).toBe(expected);
  });

  it('allows or refuses each action according to the process state', () => {
    const states: ProcessState[] = [
      ...['starting', 'ready', 'ejected', 'draining'],
      ...['stopped', 'paused', 'backing-off'],
    ] as ProcessState[];
    const table = processActions.map((action) => {
      const cells = states.map((state) => {
        const refused = processActionRefusal('a-1', action, view(state));
        return refused === undefined ? 'do' : refused.ok ? 'already' : 'no';
      });
      return `${action.padEnd(7)} ${cells.join(' ')}`;
    });
    expect(table).toEqual([
      //       starting ready ejected draining stopped paused backing-off
      'stop    do do do do already do do',
      'start   already already no do do no do',
      'restart do do do do do do do',
      'kill    do do do do no do no',
      'pause   do do do no no already no',
      'resume  no no no no no do no',
      'eject   no do already no no no no',
      'restore no already do no no no no',
    ]);
  });

  it.each([
    [0, '0 ms'],
    [99.4, '99 ms'],
    [100, '0.1 s'],
    [12_000, '12 s'],
    [15_260, '15.3 s'],
  ])('formats %d ms as %s', (ms, expected) => {
    expect(formatDuration(ms)).toBe(expected);
  });
});
