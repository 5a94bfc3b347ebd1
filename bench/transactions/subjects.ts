import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { nodeHost } from 'holdfast/host/node';
import { defineService, startService } from 'holdfast/service';
import { freePort } from 'holdfast/service/testing';
import { defineSaga, openCoordinator, type TransactionClient } from 'holdfast/transactions';
import { Pool } from 'undici';
import { loadComparisonLibrary } from '../calls/peers.ts';

/** Runs one durable workflow of three empty steps to its end. */
export interface WorkflowEngineCandidate {
  run(): Promise<unknown>;
  close(): Promise<unknown>;
}

export const workflowsInFlight = 64;
const empty = async (): Promise<number> => 1;

const three = defineSaga('three')
  .step('a', { run: empty })
  .step('b', { run: empty })
  .step('c', { run: empty });
const month = defineSaga('month').sleep('month', 30 * 86_400_000);

export async function startHoldfastWorkflowEngine(env: Readonly<Record<string, string>>) {
  let sagas!: Record<'three' | 'month', TransactionClient<unknown, object>>;
  const definition = defineService({
    name: 'bench',
    database: { migrations: [] },
    async http(app, context) {
      sagas = await openCoordinator(app, context, { three, month });
      app.post('/run', () => sagas.three.run(1));
    },
  });
  const service = await startService(definition, {
    host: nodeHost({ faultsAllowed: false }),
    env: { ...env, HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'error' },
  });
  return { sagas, address: service.address, run: () => sagas.three.run(1), close: () => service.drain() };
}

export function httpWorkflowCandidate(
  address: string,
  path: string,
  close: () => Promise<unknown>,
): WorkflowEngineCandidate {
  const pool = new Pool(address, { connections: workflowsInFlight });
  return {
    async run() {
      const { statusCode, body } = await pool.request({ method: 'POST', path });
      const text = await body.text();
      if (statusCode !== 200) throw new Error(`Status ${statusCode}: ${text}`);
    },
    close: () => pool.close().then(close),
  };
}

export async function startDbos(url: string): Promise<WorkflowEngineCandidate> {
  const { DBOS } = loadComparisonLibrary('@dbos-inc/dbos-sdk');
  const steps = async (): Promise<void> => {
    for (const name of ['a', 'b', 'c']) await DBOS.runStep(empty, { name });
  };
  const run = DBOS.registerWorkflow(steps, { name: 'three' });
  DBOS.setConfig({ name: 'bench', systemDatabaseUrl: url, logLevel: 'error', runAdminServer: false });
  await DBOS.launch();
  return { run: () => run(), close: () => DBOS.shutdown() };
}

export async function startRestate(): Promise<WorkflowEngineCandidate> {
  const restate = loadComparisonLibrary('@restatedev/restate-sdk');
  const run = async (context: {
    run(name: string, step: typeof empty): Promise<unknown>;
  }): Promise<void> => {
    for (const name of ['a', 'b', 'c']) await context.run(name, empty);
  };
  const services = [restate.service({ name: 'three', handlers: { run } })];
  const handlers = createServer(restate.createEndpointHandler({ services, logger() {} })).listen(
    0,
    '127.0.0.1',
  );
  await once(handlers, 'listening');
  const folder = await mkdtemp(path.join(tmpdir(), 'holdfast-restate-'));
  const [node, ingress, admin] = [await freePort(), await freePort(), await freePort()];
  const program = `../peers/node_modules/@restatedev/restate-server-${process.platform}-${process.arch}`;
  const server = spawn(path.join(import.meta.dirname, program, 'bin/restate-server'), [], {
    cwd: folder,
    stdio: 'ignore',
    env: {
      RESTATE_DISABLE_TELEMETRY: 'true',
      RESTATE_BIND_IP: '127.0.0.1',
      RESTATE_BIND_ADDRESS: `127.0.0.1:${node}`,
      RESTATE_ADVERTISED_ADDRESS: `http://127.0.0.1:${node}`,
      RESTATE_INGRESS__BIND_ADDRESS: `127.0.0.1:${ingress}`,
      RESTATE_ADMIN__BIND_ADDRESS: `127.0.0.1:${admin}`,
    },
  });
  const exited = once(server, 'exit');
  const subject = httpWorkflowCandidate(`http://127.0.0.1:${ingress}`, '/three/run', async () => {
    server.kill('SIGKILL');
    await exited;
    handlers.close();
    await rm(folder, { recursive: true, force: true });
  });
  const body = JSON.stringify({ uri: `http://127.0.0.1:${(handlers.address() as AddressInfo).port}` });
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
  for (let attempt = 1; ; attempt++) {
    try {
      await (await fetch(`http://127.0.0.1:${admin}/deployments`, request)).text();
      await subject.run();
      return subject;
    } catch (cause) {
      if (attempt === 120) await subject.close().then(() => Promise.reject(cause));
      await setTimeout(250);
    }
  }
}
