import { setTimeout } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { TestFolder } from '../testing/harness.ts';

const imports = `
  import { defineApi, implement } from '${import.meta.resolve('holdfast')}';
  import { z } from '${import.meta.resolve('zod')}';`;

const contract = `${imports}
  export const Reports = defineApi('reports', {
    build: { http: 'POST /reports', output: z.string(), timeoutMs: 100_000 },
    ticks: { http: 'GET /ticks', stream: z.string() },
  });`;

// A report takes until the test lets it end, and the stream never ends.
const service = `${imports}
  import { existsSync } from 'node:fs';
  import { setTimeout } from 'node:timers/promises';
  import { Reports } from './contract.ts';
  export default implement(Reports, {
    handlers: {
      async build(_, { log }) {
        log.info('building');
        while (!existsSync(new URL('finish', import.meta.url))) await setTimeout(50);
        return 'done';
      },
      async *ticks() {
        for (;;) yield await setTimeout(200, 'tick');
      },
    },
  });`;

const config = `
  import { Reports } from './contract.ts';
  export default {
    services: { reports: { module: './reports.ts', api: Reports } },
    registry: { port: 0 }, gateway: { port: 0 }, console: false, collector: false,
  };`;

function project(onTestFinished) {
  const folder = new TestFolder(config);
  onTestFinished(() => folder.close());
  folder.write('contract.ts', contract);
  folder.write('reports.ts', service);
  return folder;
}

/** Opens the stream and asks for a report. Resolves once both are in flight. */
async function beginRequests(cli, port) {
  const base = `http://127.0.0.1:${port}`;
  const ticks = await fetch(`${base}/ticks`);
  const streamEnded = ticks.text().catch(() => 'cut off');
  const report = fetch(`${base}/reports`, { method: 'POST' }).then(
    (response) => response.json(),
    () => 'cut off',
  );
  await cli.line(/building/);
  return { streamEnded, report };
}

async function serve(folder, env = {}) {
  const cli = folder.start(['serve'], { PORT: '0', HOST: '127.0.0.1', ...env });
  const [, port] = /port=(\d+)/.exec(await cli.line(/listening/));
  return { cli, ...(await beginRequests(cli, port)) };
}

describe.concurrent('a stop', () => {
  it('of serve ends a stream, and waits for a request with a longer timeout', async ({
    onTestFinished,
  }) => {
    const folder = project(onTestFinished);
    const { cli, streamEnded, report } = await serve(folder);

    process.kill(cli.pid, 'SIGTERM');
    await streamEnded;
    folder.write('finish', '');
    expect(await report).toBe('done');
    expect((await cli.result()).code).toBe(0);
  });

  it('of serve cuts off a request at HOLDFAST_DRAIN_TIMEOUT_MS', async ({ onTestFinished }) => {
    const { cli, report } = await serve(project(onTestFinished), { HOLDFAST_DRAIN_TIMEOUT_MS: '100' });

    process.kill(cli.pid, 'SIGTERM');
    expect(await report).toBe('cut off');
    expect((await cli.result()).code).toBe(0);
  });

  it.for([['stop', 'reports-1'], ['down']])(
    'by %s waits beyond the usual 12 s',
    async (words, { onTestFinished }) => {
      const folder = project(onTestFinished);
      const cli = await folder.up();
      const { streamEnded, report } = await beginRequests(cli, (await folder.row('gateway')).port);

      const stopped = folder.run(...words);
      await streamEnded;
      await setTimeout(4_000);
      folder.write('finish', '');
      expect(await report).toBe('done');
      expect((await stopped).code).toBe(0);
    },
  );
});
