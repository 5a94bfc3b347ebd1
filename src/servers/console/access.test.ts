import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { request } from 'undici';
import { expect, it, onTestFinished } from 'vitest';
import { startService } from '../../application/service/index.ts';
import { steadyHost } from '../../foundation/host/testing/index.ts';
import { consoleService } from './service.ts';
import { SyntheticTopology } from './testing/synthetic.ts';

const token = 'a-token-for-this-test';

/** Starts a console with a front page. `backendVariable` receives the address of an empty topology. */
async function startConsole(backendVariable = 'CONSOLE_CONTROL') {
  const topology = await SyntheticTopology.start(0, 0);
  onTestFinished(() => topology.stop());
  const dataFolder = mkdtempSync(join(tmpdir(), 'holdfast-console-'));
  onTestFinished(() => rmSync(dataFolder, { recursive: true }));

  const env = {
    HOLDFAST_REGISTRY: 'none',
    HOLDFAST_DATA: dataFolder,
    LOG_LEVEL: 'silent',
    CLUSTER_KEY: 'the-key-of-this-test',
    CONSOLE_TOKEN: token,
    CONSOLE_FRONT_PAGE: JSON.stringify({ systems: [], dataFolder }),
    [backendVariable]: `http://127.0.0.1:${topology.controlPort}`,
  };
  const service = await startService(consoleService(), { host: steadyHost(), env });
  onTestFinished(() => service.drain(0));

  /** Sends a request as the console's own page does, and discards the body, which may be endless. */
  async function ask(route, { headers = {}, json = undefined } = {}) {
    const [method, path] = route.split(' ');
    const response = await request(service.address + path, {
      method,
      headers: { origin: service.address, ...(json && { 'content-type': 'application/json' }), ...headers },
      body: JSON.stringify(json),
    });
    response.body.on('error', () => {}).destroy();
    return { status: response.statusCode, cookie: response.headers['set-cookie'] };
  }
  return { ask, dataFolder };
}

/** Returns a list that receives the routes of the services that the test starts. */
function recordRoutes() {
  const routes = [];
  function record({ fastify }) {
    fastify.addHook('onRoute', ({ method, url }) => {
      if (method !== 'HEAD') routes.push(`${method} ${url}`);
    });
  }
  subscribe('fastify.initialization', record);
  onTestFinished(() => void unsubscribe('fastify.initialization', record));
  return routes;
}

const publicRoutes = [
  'GET /health',
  'GET /ready',
  'GET /favicon.ico',
  'GET /start',
  'GET /start/*',
  'GET /assets/*',
  'GET /manual/*',
  'GET /manual/project/*',
  'GET /api/linked-files',
  'GET /api/showcases',
];

it('refuses a request without credentials on every route but the public ones', async () => {
  const routes = recordRoutes();
  const { ask } = await startConsole();

  const open = [];
  for (const route of routes.filter((each) => !publicRoutes.includes(each))) {
    const { status } = await ask(route.replaceAll(/:[^/]+|\*/g, '0123456789abcdef'));
    if (status !== 401) open.push(route);
  }

  expect(routes).toContain('POST /api/experiments/:session/:action');
  expect(open).toEqual([]);
});

it('accepts only its own token, under a loopback name and from its own page', async () => {
  const { ask } = await startConsole();
  const { cookie } = await ask(`GET /api/past?token=${token}`);
  const [pair, ...attributes] = cookie.split('; ');
  const statusOf = async (route, headers) => (await ask(route, { headers })).status;

  expect({
    attributes,
    cookie: await statusOf('GET /api/past', { cookie: pair }),
    wrongCookie: await statusOf('GET /api/past', { cookie: `${pair}x` }),
    wrongToken: await statusOf(`GET /api/past?token=${token}x`),
    otherHost: await statusOf('GET /api/past', { cookie: pair, host: 'a.example', origin: undefined }),
    otherOrigin: await statusOf('GET /api/past', { cookie: pair, origin: 'http://a.example' }),
    writeWithoutOrigin: await statusOf('POST /api/act', { cookie: pair, origin: undefined }),
  }).toEqual({
    attributes: ['Path=/', 'HttpOnly', 'SameSite=Strict'],
    cookie: 200,
    wrongCookie: 401,
    wrongToken: 401,
    otherHost: 403,
    otherOrigin: 403,
    writeWithoutOrigin: 403,
  });
});

it('refuses every action in a deployment, and records the attempt', async () => {
  const { ask, dataFolder } = await startConsole('HOLDFAST_SERVE');
  const json = { action: 'kill', names: ['a-1'], drill: 'kill', system: 'a' };
  const paths = ['act', 'drill', 'drill/stop', 'jobs/a/1/retry', 'transactions/a/1/abort', 'contracts/a/b'];

  for (const path of paths) {
    const { status } = await ask(`POST /api/${path}?token=${token}`, { json });
    expect.soft(status, path).toBe(403);
  }

  const auditLog = readFileSync(join(dataFolder, 'actions.log'), 'utf8');
  expect(auditLog.match(/refused: /g)).toHaveLength(paths.length);
});
