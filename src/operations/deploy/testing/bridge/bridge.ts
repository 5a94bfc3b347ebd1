// Runs an unmodified Compose file on a bridge network with DNS, without Docker Engine. The real Docker
// Compose talks to a stand-in for the engine's API (main.ts), which makes containers out of Linux namespaces.
//
//   const bridge = await FakeDockerHost.start();           // its image is a copy of the working tree
//   await bridge.compose(['up', '-d', '--wait']);  // in `bridge.project`, which holds compose.yaml
//   await fetch(`http://${await bridge.published(8000)}/echo-a/health`);
//   await bridge.holdfast(['drill', 'kill', '--compose']);  // `bridge.env` has a `docker` in PATH
//   await bridge.stop();                           // ends every container and deletes every volume
//
// For a smaller stack, first run `bridge.holdfast(['render', 'compose', 'kvs'])`. Files that a test writes to
// `bridge.project` are in the image at once. As under Docker Desktop, container addresses are unreachable.
// There is no `--build`, `cp`, `logs -f` or terminal. It needs root, `ip`, `catatonit` and `docker-compose`,
// and takes PostgreSQL and Redis from PATH, or else from Debian's packages.

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { nodeOutput, spawnNode } from '../../../../foundation/host/testing/index.ts';
import { repositoryRoot, runProgram } from '../podman.ts';

const files = 'package.json holdfast.config.ts compose.yaml Dockerfile deploy docs src systems templates';
const docker = '#!/bin/sh\n[ "$1" = compose ] || exit 125\nshift\nexec docker-compose "$@"\n';

export class FakeDockerHost {
  readonly #folder = fs.mkdtempSync(join(tmpdir(), 'holdfast-bridge-'));
  readonly #stopped = new AbortController();
  #engine: ChildProcess | undefined;
  /** The project's folder on the host, and `/app` in its containers. */
  readonly project = join(this.#folder, 'holdfast');
  readonly env: NodeJS.ProcessEnv = {
    ...process.env,
    PATH: `${this.#folder}/bin:${process.env.PATH}`,
    DOCKER_HOST: `unix://${this.#folder}/api.sock`,
    DOCKER_CONFIG: this.#folder,
  };

  static async start(): Promise<FakeDockerHost> {
    const bridge = new FakeDockerHost();
    await bridge.#start();
    return bridge;
  }

  async #start(): Promise<void> {
    for (const name of ['bin', 'holdfast']) fs.mkdirSync(join(this.#folder, name));
    fs.writeFileSync(join(this.#folder, 'bin/docker'), docker, { mode: 0o755 });
    await runProgram('cp', ['-r', ...files.split(' '), this.project], { cwd: repositoryRoot });
    fs.symlinkSync(join(repositoryRoot, 'node_modules'), join(this.project, 'node_modules'));
    // The fake Docker Engine is PID 1 of its namespaces, so no process outlives it. It exits when its stdin
    // closes.
    const namespaces = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
    const engine = spawnNode([join(import.meta.dirname, 'main.ts'), this.#folder], {
      prefix: ['unshare', ...namespaces, 'catatonit', '--'],
      plain: true,
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    this.#engine = engine;
    await Promise.race([once(engine.stdout, 'data'), once(engine, 'exit')]);
    if (engine.exitCode !== null) throw new Error('The engine did not start. It needs root and catatonit.');
  }

  /** Runs `docker compose`, and resolves to its standard output. */
  async compose(args: readonly string[], input = ''): Promise<string> {
    const all = ['compose', '--progress=quiet', ...args];
    return String(await runProgram('docker', all, { cwd: this.project, env: this.env, input }));
  }

  /** Runs `holdfast` on the host, and resolves to its standard output. */
  holdfast(args: readonly string[]): Promise<string> {
    const own = join(this.project, 'src/cli/bin.mjs');
    return nodeOutput([own, ...args], { plain: true, cwd: this.project, env: this.env });
  }

  /** Resolves to a free `host:port` of this machine that leads to a published port. */
  async published(port: number): Promise<string> {
    const server = createServer((socket) => {
      pipeline(socket, connect(join(this.#folder, `${port}.sock`)), socket, () => {});
    }).listen({ host: '127.0.0.1', port: 0, signal: this.#stopped.signal });
    await once(server, 'listening');
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    if (this.#engine?.exitCode === null) {
      this.#engine.stdin?.end();
      await once(this.#engine, 'exit');
    }
    fs.rmSync(this.#folder, { recursive: true, force: true });
  }
}
