import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { flushCompileCache } from 'node:module';
import { constants } from 'node:os';
import { dirname } from 'node:path';
import type { ProcessSpec } from '../../operations/topology/index.ts';
import { type CliCommandHandler, exitCodes, UsageError } from '../invocation.ts';
import { deployedProcessEnvVariables } from '../run/environment.ts';
import { suggestName } from '../terminal/text.ts';
import { nodeArguments } from '../up/driver/launch.ts';
import { requireProject } from './project.ts';

/** `holdfast run <service>`: one process of the topology in the foreground, as a container runs it. */
export const runServiceCommand: CliCommandHandler = async (invocation) => {
  const { args, options, environment } = invocation;
  const systems = environment.HOLDFAST_SYSTEMS?.split(',').filter(Boolean);
  const { topology, configFile } = await requireProject(invocation, systems);
  if (options.warm === true) {
    await (await import('../run/warm.ts')).warmCompileCache(topology, dirname(configFile));
    return exitCodes.fine;
  }
  const [name = ''] = args;
  const spec = topology.processes.find(({ service, instance }) => name === service || name === instance);
  if (spec === undefined) {
    const services = topology.processes.map(({ service }) => service);
    const problem = name === '' ? 'Name the service to run.' : `There is no service ${name}.`;
    throw new UsageError(problem + suggestName(name, services));
  }
  process.chdir(dirname(configFile));
  return become(spec, deployedProcessEnvVariables(spec, topology, environment, name === spec.instance));
};

async function become(spec: ProcessSpec, env: NodeJS.ProcessEnv): Promise<number> {
  const args = nodeArguments(spec);
  const isPosix = process.platform !== 'win32';
  flushCompileCache();
  // `execve` replaces this process, which frees its memory. A `command` service is spawned instead, because
  // its runner must lead a process group.
  if (isPosix && spec.program?.command === undefined) {
    process.execve?.(process.execPath, [process.execPath, ...args], env);
  }
  const child = spawn(process.execPath, args, {
    env,
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    detached: isPosix,
  });
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const)
    process.on(signal, () => child.kill(signal));
  const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
  return code ?? 128 + constants.signals[signal];
}
