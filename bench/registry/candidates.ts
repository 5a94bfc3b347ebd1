import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { freePort } from 'holdfast/service/testing';
import { type MeasuredProcess, toMeasuredProcess } from '../measure/child.ts';
import { RegistryLoadGenerator } from './load.ts';

const key = 'a-key-that-only-this-bench-uses-0001';
const registryMain = path.resolve(import.meta.dirname, '../../src/servers/registry/main.ts');

/** A registry and the clients made for it. */
export interface RegistryCandidate {
  readonly server: MeasuredProcess;
  readonly load: RegistryLoadGenerator;
  stop(): Promise<void>;
}

export async function startHoldfastRegistryUnderTest(): Promise<RegistryCandidate> {
  const server = await startRegistry(0);
  const load = new RegistryLoadGenerator({
    address: `http://127.0.0.1:${server.port}`,
    key,
    announcersFile: path.join(import.meta.dirname, 'holdfast/announcers.ts'),
    watchersFile: path.join(import.meta.dirname, 'holdfast/watchers.ts'),
  });
  return { server, load, stop: () => stopAll(server, load) };
}

/** Starts the registry's process as `holdfast up` does, discarding its log. */
export async function startRegistry(port: number): Promise<MeasuredProcess> {
  const child = spawn(process.execPath, [registryMain], {
    env: { ...process.env, PORT: String(port), CLUSTER_KEY: key },
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  return toMeasuredProcess(child, await readyPort(child));
}

function readyPort(child: ChildProcess): Promise<number> {
  return new Promise((resolve, reject) => {
    child.once('exit', () => reject(new Error('The registry ended before it was ready.')));
    child.on('message', (message) => {
      const { state, port } = message as { readonly state?: string; readonly port: number };
      if (state === 'ready') resolve(port);
    });
  });
}

export function hasEtcd(): boolean {
  return spawnSync('etcd', ['--version']).status === 0;
}

/** Starts one etcd with default settings, which acknowledges a write once it is on disk. */
export async function startEtcd(): Promise<RegistryCandidate> {
  const folder = mkdtempSync(path.join(tmpdir(), 'holdfast-bench-etcd-'));
  const [client, peer] = [await freePort(), await freePort()];
  const [clientUrl, peerUrl] = [`http://127.0.0.1:${client}`, `http://127.0.0.1:${peer}`];
  const args = ['--data-dir', folder, '--log-level', 'error', '--name', 'bench'];
  args.push('--listen-client-urls', clientUrl, '--advertise-client-urls', clientUrl);
  args.push('--listen-peer-urls', peerUrl, '--initial-advertise-peer-urls', peerUrl);
  args.push('--initial-cluster', `bench=${peerUrl}`);
  const child = spawn('etcd', args, { stdio: 'ignore' });
  // Stop etcd however the benchmark ends, since it would otherwise keep running.
  const end = (): void => {
    child.kill('SIGKILL');
    rmSync(folder, { recursive: true, force: true });
  };
  process.once('exit', end);
  child.once('exit', end);
  await healthy(`${clientUrl}/health`);
  const server = toMeasuredProcess(child, client);
  const load = new RegistryLoadGenerator({
    address: `127.0.0.1:${client}`,
    key,
    announcersFile: path.join(import.meta.dirname, 'etcd/announcers.ts'),
    watchersFile: path.join(import.meta.dirname, 'etcd/watchers.ts'),
  });
  return { server, load, stop: () => stopAll(server, load) };
}

async function stopAll(server: MeasuredProcess, load: RegistryLoadGenerator): Promise<void> {
  await load.stop();
  await server.stop();
}

async function healthy(url: string): Promise<void> {
  for (let tries = 0; tries < 200; tries++) {
    const isHealthy = await fetch(url).then(
      async (response) => response.ok && (await response.text()).includes('true'),
      () => false,
    );
    if (isHealthy) return;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  throw new Error(`Nothing healthy answers at ${url}.`);
}
