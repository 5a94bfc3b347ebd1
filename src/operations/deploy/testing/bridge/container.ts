import { randomBytes } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { doublingMs } from '../../../../foundation/std/index.ts';
import type { BindMount, FakeDockerImage } from './images.ts';
import type { BridgeNetwork } from './network.ts';
import { ContainerSandbox, exitCodeOf, type SandboxProcess } from './sandbox.ts';

// biome-ignore lint/suspicious/noExplicitAny: the bodies of Docker's API, of which few fields are read
export type DockerApiBody = any;

/** An error response of the API. */
export const dockerApiError = (status: number, message: string): Error =>
  Object.assign(new Error(message), { status });

/** Docker's multiplexed stream: 1 is standard output, 2 is standard error. */
function frame(stream: number, data: Buffer): Buffer {
  const header = Buffer.from([stream, 0, 0, 0, 0, 0, 0, 0]);
  header.writeUInt32BE(data.length, 4);
  return Buffer.concat([header, data]);
}

/** Connects a process to a client's hijacked connection, which the caller ends. */
export function attachProcessToSocket(child: SandboxProcess, socket: Duplex): void {
  socket.pipe(child.stdin.on('error', () => {}));
  for (const [index, output] of [child.stdout, child.stderr].entries()) {
    output.on('data', (data) => socket.destroyed || socket.write(frame(index + 1, data)) || output.pause());
    socket.on('drain', () => output.resume()).on('close', () => output.resume());
  }
}

export interface FakeContainerDependencies {
  readonly folder: string;
  readonly network: BridgeNetwork;
  readonly image: FakeDockerImage;
  readonly mounts: readonly BindMount[];
}

/** The life cycle of a container as Docker Engine has it: states, health checks and the restart policy. */
export class FakeDockerContainer extends EventEmitter {
  readonly id = randomBytes(32).toString('hex');
  readonly created = new Date();
  readonly config: DockerApiBody;
  readonly log: Buffer[] = [];
  readonly #around: FakeContainerDependencies;
  name: string;
  state: 'created' | 'running' | 'paused' | 'restarting' | 'exited' = 'created';
  health: 'starting' | 'healthy' | 'unhealthy' | undefined;
  exitCode = 0;
  restartCount = 0;
  address = '';
  /** A client that waits for the container to start. */
  attached: Duplex | undefined;
  #sandbox: ContainerSandbox | undefined;
  #isStoppedByUser = false;
  #quickRestarts = 0;
  #restart: NodeJS.Timeout | undefined;

  constructor(name: string, config: DockerApiBody, around: FakeContainerDependencies) {
    super();
    this.name = name;
    this.config = config;
    this.#around = around;
  }

  get isRunning(): boolean {
    return this.state !== 'created' && this.state !== 'exited';
  }

  async start(): Promise<void> {
    if (this.state === 'paused')
      throw dockerApiError(409, 'cannot start a paused container, try unpause instead');
    if (this.isRunning) return;
    this.#isStoppedByUser = false;
    await this.#run();
  }

  async stop(timeoutS: number = this.config.StopTimeout ?? 10): Promise<void> {
    if (!this.isRunning) return;
    const timer = setTimeout(() => this.#sandbox?.signal('SIGKILL', 'first'), timeoutS * 1_000);
    await this.kill(this.config.StopSignal || 'SIGTERM', true).finally(() => clearTimeout(timer));
  }

  /** The restart policy does not apply to a container that a user has signalled. */
  async kill(signal: string, waits = signal === 'SIGKILL'): Promise<void> {
    if (!this.isRunning) throw dockerApiError(409, `container ${this.id} is not running`);
    this.#isStoppedByUser = true;
    if (this.state === 'restarting') {
      clearTimeout(this.#restart);
      this.state = 'exited';
      return;
    }
    const exited = once(this, 'exit');
    await this.#sandbox?.started;
    this.#sandbox?.signal(signal, 'first');
    if (this.state === 'paused') this.unpause();
    if (waits) await exited;
  }

  pause(): void {
    this.#running().signal('SIGSTOP', 'all');
    this.state = 'paused';
    this.health &&= 'unhealthy';
  }

  unpause(): void {
    if (this.state !== 'paused') throw dockerApiError(409, `Container ${this.id} is not paused`);
    this.#sandbox?.signal('SIGCONT', 'all');
    this.state = 'running';
  }

  exec(command: readonly string[], env?: readonly string[]): SandboxProcess {
    return this.#running().exec(command, env);
  }

  #running(): ContainerSandbox {
    if (this.state === 'running' && this.#sandbox !== undefined) return this.#sandbox;
    throw dockerApiError(409, `Container ${this.id} is ${this.state}`);
  }

  async #run(): Promise<void> {
    const { folder, network, image, mounts } = this.#around;
    const { HostConfig: host, NetworkingConfig, User, Env, Entrypoint, Cmd, WorkingDir } = this.config;
    const [endpoint] = Object.values<DockerApiBody>(NetworkingConfig?.EndpointsConfig ?? {});
    const link =
      host.NetworkMode === 'none' ? undefined : network.join([this.name, ...(endpoint?.Aliases ?? [])]);
    const uid = Number.parseInt((User || image.user).replace('root', '0'), 10);
    const sandbox = new ContainerSandbox(
      {
        ...{
          hostname: this.id.slice(0, 12),
          root: join(folder, 'root'),
          networkScript: link?.script ?? '',
        },
        ...{ mounts: [...image.mounts, ...mounts], tmpfs: Object.keys(host.Tmpfs ?? {}) },
        ...{ env: [...image.env, ...(Env ?? [])], workingDir: WorkingDir || image.workingDir },
        account: image.account,
        uid: Number.isNaN(uid) ? image.account.uid : uid,
        capabilities: host.CapDrop?.includes('ALL') ? (host.CapAdd ?? []) : undefined,
      },
      [...(Entrypoint ?? []), ...(Cmd ?? [])],
    );
    this.#sandbox = sandbox;
    this.state = 'running';
    this.address = link?.address ?? '';
    const ports = Object.entries<DockerApiBody>(host.PortBindings ?? {}).map(([port, [{ HostPort }]]) =>
      network.publish(join(folder, `${HostPort}.sock`), this.address, Number.parseInt(port, 10)),
    );
    const { child } = sandbox;
    if (this.attached !== undefined) attachProcessToSocket(child, this.attached);
    else {
      child.stdin.end();
      child.stdout.on('data', (data) => this.log.push(frame(1, data)));
      child.stderr.on('data', (data) => this.log.push(frame(2, data)));
    }
    const startMs = performance.now();
    void exitCodeOf(child).then(async (code) => {
      for (const close of ports) close();
      if (link !== undefined) await network.leave(link.address);
      this.#exited(code, performance.now() - startMs);
    });
    void this.#watchHealth(sandbox);
    await sandbox.started;
  }

  #exited(code: number, ranMs: number): void {
    const policy = this.config.HostConfig.RestartPolicy?.Name;
    const restarts = /always|unless-stopped/.test(policy) || (policy === 'on-failure' && code !== 0);
    this.attached?.end();
    this.attached = this.#sandbox = undefined;
    this.exitCode = code;
    this.address = '';
    this.health &&= 'unhealthy';
    this.state = restarts && !this.#isStoppedByUser ? 'restarting' : 'exited';
    if (this.state === 'restarting') {
      this.restartCount++;
      if (ranMs >= 10_000) this.#quickRestarts = 0;
      this.#restart = setTimeout(() => this.#run(), doublingMs(100, this.#quickRestarts, 60_000));
      this.#quickRestarts += 1;
    }
    this.emit('exit');
  }

  async #watchHealth(sandbox: ContainerSandbox): Promise<void> {
    const {
      Test: [kind, ...test] = [],
      Interval,
      Timeout,
      StartPeriod,
      Retries,
    } = this.config.Healthcheck ?? {};
    if (kind === undefined || kind === 'NONE') return;
    this.health = 'starting';
    const graceEndMs = performance.now() + (StartPeriod ?? 0) / 1e6;
    for (let failures = 0; ;) {
      await sleep((Interval || 30e9) / 1e6);
      if (this.#sandbox !== sandbox) return;
      if (this.state === 'paused') continue;
      const limit = ['timeout', '-sKILL', String((Timeout || 30e9) / 1e9)];
      const probe = sandbox.exec([...limit, ...(kind === 'CMD-SHELL' ? ['sh', '-c'] : []), ...test]);
      const code = await exitCodeOf(probe);
      if (this.#sandbox !== sandbox || this.state !== 'running') continue;
      if (code === 0) [this.health, failures] = ['healthy', 0];
      else if (this.health === 'starting' && performance.now() < graceEndMs) continue;
      else if (++failures >= (Retries || 3)) this.health = 'unhealthy';
    }
  }
}
