import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { HoldfastError } from '../../../foundation/std/index.ts';
import {
  fillPlaceholders,
  loadTopology,
  type ProcessSpec,
  programVariables,
} from '../../topology/index.ts';
import { limits } from '../limits.ts';
import type { DeclaredRelease, DeclaredService, ServiceDeclarationsMessage } from './wire.ts';

const host = '127.0.0.1';
const preload = new URL('./main.ts', import.meta.url);

/**
 * Runs each service's program as far as `runService`, and returns what it declares. No database is opened.
 * Throws `failed_precondition` if the config or a service cannot be loaded.
 */
export async function readReleaseDeclarations(
  configFile: string,
  environment: NodeJS.ProcessEnv,
): Promise<DeclaredRelease> {
  const folder = dirname(configFile);
  const loaded = await loadTopology(configFile, { from: folder });
  if (!loaded.ok) throw new HoldfastError('failed_precondition', loaded.lines.join('\n'));

  const scratch = mkdtempSync(join(tmpdir(), 'holdfast-diff-'));
  // Nothing listens, but a service may check that the addresses in its environment are valid.
  const withPorts = loaded.topology.processes.map((spec, index) => ({
    ...spec,
    port: spec.port || index + 1,
  }));
  const specs = fillPlaceholders(withPorts, { host, dataFolder: scratch }).filter(
    ({ role }) => role === 'service',
  );
  const services = new Map(specs.map((spec) => [spec.service, spec]));

  const declared = new Map<string, DeclaredService>();
  // The concurrent `readNext` loops share this iterator, so that each service is read once.
  const pending = [...services.values()].filter(({ program }) => program?.command === undefined).values();
  const readNext = async (): Promise<void> => {
    for (const spec of pending)
      declared.set(spec.service, await readService(spec, folder, scratch, environment));
  };
  const outcomes = await Promise.allSettled(Array.from({ length: availableParallelism() }, readNext));
  rmSync(scratch, { recursive: true, force: true });

  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
  return Object.fromEntries([...services.keys()].map((name) => [name, declared.get(name) ?? 'command']));
}

async function readService(
  spec: ProcessSpec,
  folder: string,
  scratch: string,
  environment: NodeJS.ProcessEnv,
): Promise<DeclaredService> {
  // A program that does not use `runService` would really start, so its environment is isolated from any
  // running instance.
  const isolation = {
    PORT: '0',
    HOST: host,
    HOLDFAST_REGISTRY: 'none',
    HOLDFAST_DATA: scratch,
    DATA_DIR: scratch,
  };
  const child = spawn(
    process.execPath,
    ['--import', preload.href, fileURLToPath(spec.main), ...spec.args],
    {
      cwd: folder,
      env: {
        ...environment,
        ...spec.env,
        ...programVariables(spec),
        ...isolation,
        HOLDFAST_INSTANCE: spec.instance,
      },
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      serialization: 'advanced',
      timeout: limits.readMsMax,
      killSignal: 'SIGKILL',
      windowsHide: true,
    },
  );

  let service: DeclaredService | undefined;
  let stderr = '';
  child.on('message', (message: Partial<ServiceDeclarationsMessage> | null) => {
    if (message?.type === 'declarations') service = message.service;
  });
  child.stderr?.on('data', (data: Buffer) => {
    stderr = `${stderr}${data}`.slice(0, limits.errorLengthMax);
  });
  await once(child, 'close');

  if (service !== undefined) return service;
  const why = stderr.replaceAll(/^\s+at .*\n?/gm, '').trim() || 'Its program does not call runService.';
  throw new HoldfastError('failed_precondition', `${spec.service}: ${why}`);
}
