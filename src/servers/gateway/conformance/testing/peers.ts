import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { freePort } from '../../../../foundation/ports/index.ts';
import type { ServerUnderTest } from './probe.ts';

/** The proxies use their packages' defaults, except that upstream connections are kept alive. */
const nginx = (folder: string, port: number, upstream: number): string => `
worker_processes 1; daemon off; master_process off; pid ${folder}/pid; error_log ${folder}/error.log;
events {}
http {
  access_log off; client_body_temp_path ${folder}; proxy_temp_path ${folder};
  upstream echo { server 127.0.0.1:${upstream}; keepalive 8; }
  server {
    listen 127.0.0.1:${port};
    location / { proxy_pass http://echo; proxy_http_version 1.1; proxy_set_header Connection ""; }
  }
}`;

const haproxy = (_folder: string, port: number, upstream: number): string => `
defaults
  mode http
  timeout connect 5s
  timeout client 50s
  timeout server 50s
listen probe
  bind 127.0.0.1:${port}
  server echo 127.0.0.1:${upstream}
`;

export const startNginx = (upstream: ServerUnderTest): Promise<ServerUnderTest> =>
  startPeer(upstream, nginx, (file, folder) => ['nginx', '-p', folder, '-c', file]);

export const startHaproxy = (upstream: ServerUnderTest): Promise<ServerUnderTest> =>
  startPeer(upstream, haproxy, (file) => ['haproxy', '-q', '-db', '-f', file]);

async function startPeer(
  upstream: ServerUnderTest,
  config: (folder: string, port: number, upstream: number) => string,
  command: (file: string, folder: string) => readonly [string, ...string[]],
): Promise<ServerUnderTest> {
  const folder = mkdtempSync(path.join(tmpdir(), 'holdfast-conformance-'));
  const file = path.join(folder, 'config');
  const port = await freePort();
  writeFileSync(file, config(folder, port, upstream.port));
  const [program, ...args] = command(file, folder);
  const child = spawn(program, args, { stdio: 'ignore' });
  await answering(port);
  return {
    port,
    heard: upstream.heard,
    async stop() {
      child.kill('SIGKILL');
      await once(child, 'exit');
      rmSync(folder, { recursive: true });
    },
  };
}

async function answering(port: number): Promise<void> {
  for (let tries = 0; tries < 100; tries++) {
    const socket = connect(port, '127.0.0.1');
    // `once` rejects on `error`: nothing listens yet.
    const isOpen = await once(socket, 'connect').then(
      () => true,
      () => false,
    );
    socket.destroy();
    if (isOpen) return;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  throw new Error(`Nothing answers on port ${port}.`);
}
