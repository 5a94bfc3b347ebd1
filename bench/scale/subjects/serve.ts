import { readFileSync } from 'node:fs';
import path from 'node:path';
import { finished } from 'node:stream/promises';
import { ServiceProcess } from 'holdfast/service/testing';
import { type Dispatcher, request } from 'undici';
import { startMeasuredProcess } from '../../measure/child.ts';
import { freePorts } from '../../measure/ports.ts';
import { holdfastBin, writeProject } from '../project.ts';
import { cpuTrialOf, type Prepare, type Subject } from '../subject.ts';

const servers = path.join(import.meta.dirname, '../servers');
const megabyte = 1_000_000;

const config = `import { Files } from './files.ts';
export default {
  services: { files: { module: './files.ts', api: Files } },
  gateway: { defaults: { rateLimit: { perS: 1_000_000, burst: 1_000_000 } } },
};`;

/** Starts a server, and returns its port. */
type Start = (cleanup: AsyncDisposableStack) => Promise<number>;
type RequestOf = (size: number) => Promise<Dispatcher.RequestOptions>;

const startServe: Start = async (cleanup) => {
  const service = readFileSync(path.join(servers, 'holdfast.ts'), 'utf8');
  const folder = writeProject({ 'holdfast.config.ts': config, 'files.ts': service }, cleanup);
  const [port = 0] = await freePorts(1);
  const args = ['--config', path.join(folder, 'holdfast.config.ts'), '--data', folder, 'serve'];
  const served = new ServiceProcess(holdfastBin, { port, args }).spawn();
  cleanup.defer(async () => void (await served.stop()));

  await served.line(/listening/);
  return port;
};

const startFastify: Start = async (cleanup) => {
  const server = await startMeasuredProcess(path.join(servers, 'fastify.ts'));
  cleanup.defer(() => server.stop());
  return server.port;
};

async function formOf(rows: number, fileBytes: number): ReturnType<RequestOf> {
  const form = new FormData();
  for (let row = 0; row < rows; row++) {
    form.set(`rows[${row}][name]`, `Item ${row}`);
    form.set(`rows[${row}][quantity]`, `${row}`);
  }
  form.set('file', new File([Buffer.alloc(fileBytes, 'A line of text.\r\n')], 'notes.txt'));

  const encoded = new Response(form);
  const headers = Object.fromEntries(encoded.headers);
  return { method: 'POST', path: '/form', headers, body: await encoded.bytes() };
}

function preparing(start: Start, requestOf: RequestOf): Prepare {
  return async (size, cleanup) => {
    const origin = `http://127.0.0.1:${await start(cleanup)}`;
    const { path: target, ...options } = await requestOf(size);

    const send = async (): Promise<void> => {
      const { statusCode, body } = await request(`${origin}${target}`, options);
      if (statusCode !== 200) throw new Error(`${target} gave ${statusCode}: ${await body.text()}`);
      await finished(body.resume());
    };
    const serverCpuMs = async (): Promise<number> => {
      const { user, system } = (await (await fetch(`${origin}/cpu`)).json()) as NodeJS.CpuUsage;
      return (user + system) / 1_000;
    };
    return cpuTrialOf(send, serverCpuMs);
  };
}

const subjectOf = (name: string, unit: string, sizes: number[], requestOf: RequestOf): Subject => ({
  name: `${name} under serve, CPU`,
  unit,
  sizes,
  prepare: preparing(startServe, requestOf),
  peer: { name: 'Fastify', prepare: preparing(startFastify, requestOf) },
});

export const serveSubjects: readonly Subject[] = [
  subjectOf('a download', 'MB', [5, 50], async (size) => ({
    method: 'GET',
    path: `/download?size=${size * megabyte}`,
  })),
  subjectOf('a multipart form', 'fields', [40, 400], (size) => formOf(size / 2, 1_000)),
  subjectOf('a multipart file', 'MB', [2, 20], (size) => formOf(0, size * megabyte)),
];
