import { setTimeout } from 'node:timers/promises';
import { unreachable } from '../../../foundation/std/index.ts';
import type { ControlActionResult, ProcessAction } from '../../../operations/control/index.ts';
import type { ProcessSpec } from '../../../operations/topology/index.ts';
import { commandError } from '../../invocation.ts';
import { limits } from '../../limits.ts';
import { describeRegistryOutage } from '../core/action-warnings.ts';
import { describeProcessExit, processActionRefusal, processProblemText } from '../core/describe.ts';
import type { EjectionAction } from './ejector.ts';
import type { SupervisedProcess } from './member.ts';

/**
 * Acts on all processes concurrently, except for restarts, which are rolling so that a service with several
 * instances stays available. Each instance stops only when the previous instance is ready and its callers
 * have discovered it. `onRestart` is called for each process just before it is restarted.
 */
export async function applyActionToProcesses(
  members: readonly SupervisedProcess[],
  action: Exclude<ProcessAction, EjectionAction>,
  registry: SupervisedProcess | undefined,
  onRestart: (spec: ProcessSpec) => void = () => {},
): Promise<readonly ControlActionResult[]> {
  if (action !== 'restart') return Promise.all(members.map((member) => act(member, action, registry)));
  const results: ControlActionResult[] = [];
  for (const [index, member] of members.entries()) {
    const { instance, service } = member.spec;
    const failed = results.find(({ ok }) => !ok);
    if (failed === undefined) {
      if (members[index - 1]?.spec.service === service) await setTimeout(limits.watchPropagationMs);
      if (processActionRefusal(instance, action, member.view) === undefined) onRestart(member.spec);
      results.push(await act(member, action, registry));
    } else {
      results.push({
        instance,
        ok: false,
        text: `${instance} is left alone, because of ${failed.instance}.`,
      });
    }
  }
  return results;
}

/**
 * Throws `failed_precondition` for an action that would not have its usual effect on a database engine's
 * process.
 */
export function checkEngineAction({ role, service, instance }: ProcessSpec, action: ProcessAction): void {
  if (role !== 'engine') return;
  // PostgreSQL cannot be paused: SIGSTOP would freeze only Patroni, because each PostgreSQL process leads its
  // own group.
  if (action === 'eject' || action === 'restore' || (action === 'pause' && service === 'postgres'))
    throw commandError(`${action} does not work on ${instance}: use stop or kill.`);
}

/** Applies one action to one process, and resolves to a message once it has taken effect. */
async function act(
  member: SupervisedProcess,
  action: Exclude<ProcessAction, EjectionAction>,
  registry: SupervisedProcess | undefined,
): Promise<ControlActionResult> {
  const { instance } = member.spec;
  const before = member.view;
  const refused = processActionRefusal(instance, action, before);
  if (refused !== undefined) return refused;
  const done = (text: string, undo?: string): ControlActionResult => ({ instance, ok: true, text, undo });
  member.send(action);
  switch (action) {
    case 'stop': {
      const stopped = await member.untilDrained(({ state }) => state !== 'draining');
      if (!stopped || member.view.state !== 'stopped') return interrupted(member);
      return done(`${instance} is stopped.`);
    }
    case 'start':
    case 'restart':
      return started(member, action === 'restart' ? 'runs again' : 'runs', before.pid, registry);
    case 'kill': {
      const killed = await member.until(({ pid }) => pid !== before.pid, limits.killWaitMaxMs);
      const again = member.view.state === 'stopped' ? '' : ' and is started again';
      return killed ? done(`${instance} was killed (pid ${before.pid})${again}.`) : interrupted(member);
    }
    case 'pause':
      return done(`${instance} is paused (pid ${before.pid}).`, `npx holdfast resume ${instance}`);
    case 'resume':
      return done(`${instance} goes on (pid ${before.pid}).`);
    default:
      return unreachable(action);
  }
}

async function started(
  member: SupervisedProcess,
  verb: string,
  pidBefore: number | undefined,
  registry: SupervisedProcess | undefined,
): Promise<ControlActionResult> {
  const { instance } = member.spec;
  // The instance's previous process may still be draining. Its exit is not the result of this action.
  await member.untilDrained(({ pid }) => pid !== pidBefore && pid !== undefined);
  await member.until(({ state }) => state !== 'starting', limits.readyWaitMaxMs);
  // The wait also ends if the process exits meanwhile.
  await member.until(({ state, known }) => known || state !== 'ready', limits.listedWaitMaxMs);
  const { state, pid, known } = member.view;
  if (state !== 'ready') return interrupted(member);
  const text = `${instance} ${verb} (pid ${pid})`;
  if (known) return { instance, ok: true, text: `${text}.` };
  const unlisted = `${text}, but is not listed by the registry after ${limits.listedWaitMaxMs / 1000} s`;
  const absence = registry && describeRegistryOutage(registry.view.state);
  if (absence !== undefined)
    return { instance, ok: false, text: `${unlisted}, because ${absence.text}`, undo: absence.undo };
  const why = `callers do not find it. See: npx holdfast logs ${instance}`;
  return { instance, ok: false, text: `${unlisted}: ${why}` };
}

/** The result for a process that reached another state than the requested one. */
function interrupted(member: SupervisedProcess): ControlActionResult {
  const { view, reason } = member;
  const { instance } = member.spec;
  const problem = processProblemText(view, reason) ?? (view.lastExit && describeProcessExit(view.lastExit));
  const late = `is not ready after ${limits.readyWaitMaxMs / 1000} s (pid ${view.pid})`;
  const text =
    view.state === 'starting'
      ? `${instance} ${late}. See: npx holdfast logs ${instance}`
      : `${instance} is ${view.state}${problem === undefined ? '' : `: ${problem}`}.`;
  return { instance, ok: false, text };
}
