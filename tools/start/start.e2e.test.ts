import fs from 'node:fs';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { TestProcess } from '../../src/application/service/testing/index.ts';
import { CheckoutCopy } from './testing/checkout-copy.ts';

const config = `import echo from './systems/echo/system.ts';
export default {
  systems: [echo],
  services: {
    'echo-a': { port: 0, instances: 1 },
    'echo-b': { port: 0 },
    mine: { module: './mine.ts' },
  },
  routes: [{ path: '/nothing', methods: ['DELETE'], transaction: './route.ts' }],
  registry: { port: 0 }, gateway: { port: 0 }, collector: { port: 0 }, console: { port: 0 },
};`;

// A user's service, which is outside the build. It also imports files that the package does not export.
const userService = `import { createRequire } from 'node:module';
import { errorCodes } from 'fastify';
import { defineService, HoldfastError, sql } from 'holdfast';
import { currentContext } from 'holdfast/calls';
import { must } from 'holdfast/std';
import { sql as kyselySql } from 'kysely';
import { z } from 'zod';
import { $ZodType } from 'zod/v4/core';
import { CallContext } from './src/network/calls/context.ts';

function thrownBy(action) {
  try { action(); } catch (error) { return error; }
}

export default defineService({
  name: 'mine',
  http(app) {
    const fastifyError = thrownBy(() => app.decorate('twice', 1).decorate('twice', 2));
    app.get('/stack', () => thrownBy(() => must(undefined, 'a value')).stack);
    app.get('/refusal', () => { throw new HoldfastError('not_found', 'No such thing.'); });
    app.get('/copies', () => ({
      context: currentContext() instanceof CallContext,
      fastify: fastifyError instanceof errorCodes.FST_ERR_DEC_ALREADY_PRESENT,
      requiredFastify: createRequire(import.meta.url)('fastify').errorCodes === errorCodes,
      kysely: sql.ref === kyselySql.ref,
      zod: z.core.$ZodType === $ZodType,
    }));
  },
});`;

const transactionRoute = `import { defineTransactionRoute } from 'holdfast/transactions';
export enum NeedsTheLoader { Yes }
export default defineTransactionRoute({ transactions: [], start() {} });`;

const userProgram = `import './first.ts';
import 'data:text/javascript,globalThis.order.push("second")';
import { must } from 'holdfast/std';
console.log(must(globalThis.order, 'an order').join(), import.meta.main);`;

const preload = ['--import', './src/cli/preload.mjs'];
const builtFrame = /built-unless-HOLDFAST_BUILD=off/;
const sourceFrame = /src\/foundation\/std\/[\w-]+\.ts:\d+/;

let checkout: CheckoutCopy;

beforeAll(() => {
  checkout = new CheckoutCopy();
  checkout.write('holdfast.config.ts', config);
  checkout.write('mine.ts', userService);
  checkout.write('systems/mine/first.ts', "globalThis.order = ['first'];");
  checkout.write('systems/mine/main.ts', userProgram);
  checkout.write('route.ts', transactionRoute);
  checkout.write('crash.mjs', "import { must } from 'holdfast/std'; must(undefined, 'a value');");
});
afterAll(() => checkout.close());

async function start(...flags) {
  const up = checkout.node(['tools/start/main.ts', 'up', ...flags]);
  expect(await up.line(/ are ready/, 0, 120_000), up.output).toContain('All 7 are ready');
  return up;
}

async function get(service, path) {
  const { port } = JSON.parse(await checkout.holdfast('ps', '--json')).find(
    (row) => row.service === service,
  );
  return fetch(`http://127.0.0.1:${port}${path}`);
}

const textOf = async (service, path) => (await get(service, path)).text();
const crash = async (env, ...flags) =>
  (await checkout.node([...flags, ...preload, 'crash.mjs'], env).result()).err;

describe('npm start', () => {
  let up: TestProcess;
  beforeAll(async () => {
    up = await start();
    await up.sees(/Ctrl-C stops/);
  });
  afterAll(() => checkout.stopProcesses());

  it('prints its progress and one address, and leaves routine lines to the logs', async () => {
    expect(up.output).toContain('echo is ready: 2 processes.');
    expect(up.output.match(/http:\/\/\S+/g)).toEqual([expect.stringContaining('/start?token=')]);
    expect(up.output).not.toMatch(/INFO|pid/);
    expect(await checkout.holdfast('logs', 'mine')).toContain('listening');
  });

  it("prints echo's log of each request, and a crash", async () => {
    await get('echo-a', '/echo?msg=logged');
    await up.sees(/endpoint=\/echo status=ok msg="logged"/);

    const rows = JSON.parse(await checkout.holdfast('ps', '--json'));
    process.kill(rows.find(({ service }) => service === 'mine').pid, 'SIGKILL');
    await up.sees(/mine-1 was killed by SIGKILL/);
    await up.sees(/mine-1 is ready again/);
    expect(up.output).not.toContain('listening');
  });

  it("runs a user's service on the shared build, with one copy of each module", async () => {
    expect(await textOf('mine', '/stack')).toMatch(builtFrame);
    expect(await (await get('mine', '/copies')).json()).toEqual({
      context: true,
      fastify: true,
      requiredFastify: true,
      kysely: true,
      zod: true,
    });
    expect((await get('mine', '/refusal')).status).toBe(404);
    await expect.poll(() => textOf('echo-b', '/call-echo?msg=hello')).toContain('"echo":"hello"');
  });

  it("runs a user's program below systems/ from its sources", async () => {
    const { out } = await checkout.node([...preload, 'systems/mine/main.ts']).result();
    expect(out).toBe('first,second true\n');
  });

  it.each([
    ['a preload is gone', 'mine', 'src/entries/register/index.ts', undefined, 'register/index.ts is gone'],
    ['an import is missing', 'mine', 'mine.ts', "import './absent.ts';", 'absent.ts'],
    ['a module has a syntax error', 'mine', 'mine.ts', 'export const = ;', 'mine.ts:1:14 '],
    ['a transaction route is broken', 'gateway', 'route.ts', "import './absent.ts';", 'absent.ts'],
  ])('refuses a restart before it stops anything, if %s', async (_, service, name, text, problem) => {
    const pids = async () => JSON.parse(await checkout.holdfast('ps', '--json')).map(({ pid }) => pid);
    const before = await pids();
    // Moving the folder keeps the change time of its file, and so the shared build.
    const moved = text === undefined ? path.dirname(checkout.path(name)) : checkout.path(name);
    fs.renameSync(moved, `${moved}.kept`);
    if (text !== undefined) checkout.write(name, text);

    const { code, err } = await checkout.node(['src/cli/bin.mjs', 'restart', 'gateway', 'mine']).result();
    fs.renameSync(`${moved}.kept`, moved);

    expect(code).toBe(1);
    expect(err).toContain(`Nothing was restarted, because ${service} could not start again.`);
    expect(err).toContain(problem);
    expect(await pids()).toEqual(before);
  });

  it('keeps a call that is made only for the error that it throws', async () => {
    expect((await get('mine', '/copies?name=%zz')).status).toBe(400);
  });

  it('restarts a process from the shared build', async () => {
    await checkout.holdfast('restart', 'mine');
    expect(await textOf('mine', '/stack')).toMatch(builtFrame);
  });

  it('names the switch in a crash, and the source file under that switch or a debugger', async () => {
    expect(await crash()).toContain('With HOLDFAST_BUILD=off, stacks name the source files.');
    expect(await crash({ HOLDFAST_BUILD: 'off' })).toMatch(sourceFrame);
    expect(await crash({}, '--inspect=127.0.0.1:0')).toMatch(sourceFrame);
  });

  it('prints the line that threw in a crash, and not the rest of its chunk', async () => {
    const output = await crash();
    expect(output).toMatch(builtFrame);
    expect(output).toContain('throw new AssertionFailure');
    expect(output).not.toContain('function ');
  });

  it('runs an edit of an example at its next restart', async () => {
    checkout.edit(
      'systems/echo/service-a/service.ts',
      'return { echo: msg };',
      "return { echo: 'edited' };",
    );
    expect(await textOf('echo-a', '/echo?msg=hello')).toBe('{"echo":"hello"}');

    await checkout.holdfast('restart', 'echo-a');
    expect(await textOf('echo-a', '/echo?msg=hello')).toBe('{"echo":"edited"}');
  });
});

describe('npm start -- --watch', () => {
  let up: TestProcess;
  beforeAll(async () => {
    up = await start('--watch');
    // Linking the sources of every process costs more than their start.
    await up.sees(/Watching for changes/, 150_000);
  });
  afterAll(() => checkout.stopProcesses());

  /** Saves a file, and returns the processes that had been restarted when `up` said its last word. */
  async function restartedBy(name, lastWord) {
    const before = up.output.length;
    fs.appendFileSync(checkout.path(name), '\n');
    const said = () => up.output.slice(before);
    await expect.poll(said).toContain(lastWord);
    return [...said().matchAll(/([\w-]+) runs the new code/g)].map(([, service]) => service);
  }

  it('runs the sources', async () => {
    expect(await crash()).toMatch(builtFrame);
    expect(await textOf('mine', '/stack')).toMatch(sourceFrame);
  });

  it.each([
    ['its thread', 'src/servers/gateway/coordinator/service.ts', 'gateway'],
    ['a transaction that a route names', 'route.ts', 'gateway'],
    ['a showcase', 'systems/echo/experiment/showcase.ts', 'console'],
  ])('restarts a server after an edit of %s', async (_, name, server) => {
    expect(await restartedBy(name, `${server} runs the new code`)).toEqual([server]);
  });

  it('names up itself, which it cannot restart', async () => {
    const name = 'src/cli/up/core/supervisor.ts';
    expect(await restartedBy(name, `holdfast up itself keeps the earlier ${name}`)).toEqual([]);
  });

  it('says that a change to the processes of a system needs a new up', async () => {
    checkout.edit('systems/echo/system.ts', "'echo-b': {", "'echo-b': { weight: 2,");
    await up.sees(/The processes of the config have changed: restart holdfast up/);
  });
});

describe('the shared build', () => {
  beforeAll(() => checkout.build());
  afterEach(() => checkout.stopProcesses());

  it('stays with a running process when a newer one replaces it', async () => {
    const file = 'systems/echo/service-a/delay.ts';
    checkout.write(
      'late.mjs',
      `process.once('message', async () => {
        console.log(Object.keys(await import('./${file}')).join());
        process.disconnect();
      });
      console.log('started');`,
    );
    const exportsSeenBy = async (process) => {
      process.child.send('go');
      return (await process.result()).out;
    };
    const earlier = checkout.node([...preload, 'late.mjs']);
    await earlier.sees(/started/);

    checkout.edit(file, 'export ', 'export const added = 1;\nexport ');
    await checkout.build();

    expect(await exportsSeenBy(earlier)).toMatch(/^started\nclampEchoDelaySeconds,/);
    expect(await exportsSeenBy(checkout.node([...preload, 'late.mjs']))).toMatch(
      /^started\nadded,clampEchoDelaySeconds,/,
    );
  });

  it.each([0, 2, 1_000, -1_000])('is ignored if it is cut off at byte %i', async (end) => {
    const file = checkout.path('.cache/shared-build');
    const whole = fs.readFileSync(file);
    expect(await crash()).toMatch(builtFrame);

    fs.writeFileSync(file, whole.subarray(0, end));
    expect(await crash()).toMatch(sourceFrame);
    fs.writeFileSync(file, whole);
  });

  it('is ignored after an edit that keeps the size and the modification time', async () => {
    const name = 'src/foundation/std/assert.ts';
    const backdate = () => fs.utimesSync(checkout.path(name), 1_000, 1_000);
    backdate();
    await checkout.build();
    expect(await crash()).toMatch(builtFrame);

    checkout.edit(name, 'Missing:', 'Lacking:');
    backdate();
    expect(await crash()).toContain('Lacking: a value');
  });
});
