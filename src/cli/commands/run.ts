import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { flushCompileCache } from 'node:module';
import { constants } from 'node:os';
import { dirname } from 'node:path';
import { HoldfastError } from '../../foundation/std/index.ts';
import { didYouMean, type ProcessSpec } from '../../operations/topology/index.ts';
import { exitCodes, type RunCommand } from '../invocation.ts';
import { deployedEnvironment } from '../run/environment.ts';
import { nodeArguments } from '../up/driver/launch.ts';
import { loadProject } from './project.ts';

/** `holdfast run <service>`: one process of the topology in the foreground, as a container runs it. */
export const run: RunCommand = async (invocation) => {
  const { args, options, environment, err } = invocation;
  const project = await loadProject(invocation, environment.HOLDFAST_SYSTEMS?.split(',').filter(Boolean));
  if (project === undefined) return exitCodes.failed;
  const { topology, configFile } = project;
  const [name = ''] = args;
  const spec = topology.processes.find(({ service, instance }) => name === service || name === instance);
  try {
    if (options.warm === true) {
      await (await import('../run/warm.ts')).warmCompileCache(topology, dirname(configFile));
      return exitCodes.fine;
    }
    if (spec === undefined) {
      const services = [...new Set(topology.processes.map(({ service }) => service))];
      const hint = didYouMean(name, services) || ` There are: ${services.join(', ')}.`;
      err.line((name === '' ? 'Name the service to run.' : `There is no service ${name}.`) + hint);
      return exitCodes.usage;
    }
    process.chdir(dirname(configFile));
    return await become(spec, deployedEnvironment(spec, topology, environment, name === spec.instance));
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    err.line(error.message);
    return exitCodes.failed;
  }
};

async function become(spec: ProcessSpec, env: NodeJS.ProcessEnv): Promise<number> {
  const args = nodeArguments(spec);
  const isPosix = process.platform !== 'win32';
  flushCompileCache();
  // Replacing this process frees its memory. The runner of a command has to lead a process group instead.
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
