import { setTimeout } from 'node:timers/promises';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { ControlActionRequest, ProcessAction } from '../../../operations/control/index.ts';
import type { DockerCompose } from '../../compose/docker.ts';
import { limits } from '../limits.ts';
import type { DrilledProcess, FaultInjectionBackend } from '../target.ts';

/** `docker compose start` would also run the one-shot containers that a service depends on. */
const restart = ['restart', '--no-deps'];

const commands: Partial<Record<ProcessAction, readonly string[]>> = {
  kill: ['kill'],
  stop: ['stop'],
  pause: ['pause'],
  restart,
};

/**
 * Carries out a drill's actions through `docker compose` instead of `up`. Each instance is the Compose
 * service of the same name. Docker's restart policy ignores a container that a user killed, so recovery
 * starts it explicitly.
 */
export function createComposeDrillControl(
  compose: DockerCompose,
  rows: readonly DrilledProcess[],
): FaultInjectionBackend {
  /** The instances that were acted on since all were last healthy. */
  const touched = new Set<string>();
  // Actions are chained, so that recovery cannot run before an action that is still in flight when the drill
  // is interrupted.
  let last: Promise<unknown> = Promise.resolve();
  const inTurn = <Result>(work: () => Promise<Result>): Promise<Result> => {
    const result = last.then(work);
    last = result.catch(() => {});
    return result;
  };

  const untilHealthy = async (): Promise<void> => {
    const endMs = performance.now() + limits.containerHealthyMaxMs;
    while (touched.size > 0) {
      const unhealthy = await findUnhealthyServices(compose, [...touched]);
      if (unhealthy.length === 0) touched.clear();
      else if (performance.now() < endMs) await setTimeout(limits.containerPollMs);
      else {
        const text = `Not healthy again: ${unhealthy.join(', ')}. See: docker compose ps`;
        throw new HoldfastError('unavailable', text);
      }
    }
  };

  const act = async ({ action, names }: ControlActionRequest) => {
    const instances = rows
      .filter(({ service, instance }) => names.includes(service) || names.includes(instance))
      .map(({ instance }) => instance);
    const command = commands[action];
    // Without a name, Compose would act on every container.
    if (command === undefined || instances.length === 0)
      throw new HoldfastError('failed_precondition', `Compose cannot ${action} ${names.join(', ')}.`);
    for (const instance of instances) touched.add(instance);
    await compose.run(...command, ...instances);
    if (action === 'restart') await untilHealthy();
    return { results: [] };
  };

  const heal = async () => {
    const states = await compose.states();
    const paused = [...touched].filter((name) => states.get(name) === 'paused');
    const stopped = [...touched].filter((name) => !states.has(name));
    if (paused.length > 0) await compose.run('unpause', ...paused);
    if (stopped.length > 0) await compose.run(...restart, ...stopped);
    await untilHealthy();
    return { healed: true };
  };

  return {
    list: async () => ({ draining: false, processes: [], events: [] }),
    drills: {
      hold: async () => new AbortController().signal,
      tell: async () => {},
      act: (request) => inTurn(() => act(request)),
      impose: () => Promise.reject(new HoldfastError('unimplemented', 'Compose cannot inject faults.')),
      heal: () => inTurn(heal),
      stop: async () => ({ stopped: null, ...(await inTurn(heal)) }),
    },
  };
}

/** Returns those of the Compose services that are not running, or whose health check does not pass. */
export async function findUnhealthyServices(
  compose: DockerCompose,
  names: readonly string[],
): Promise<string[]> {
  const healthy = (await compose.containers(...names))
    .filter(({ State, Health }) => State === 'running' && (!Health || Health === 'healthy'))
    .map(({ Service }) => Service);
  return names.filter((name) => !healthy.includes(name));
}
