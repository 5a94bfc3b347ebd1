import { expect, it, onTestFinished } from 'vitest';
import { TestFolder } from '../testing/harness.ts';

const imports = `
  import { defineApi, implement } from '${import.meta.resolve('holdfast')}';
  import { z } from '${import.meta.resolve('zod')}';`;

const contracts = `${imports}
  const terms = { input: z.object({ waitMs: z.int() }), output: z.string() };
  export const Slow = defineApi('slow', { put: { http: 'PUT /slow', idempotent: true, ...terms } });
  export const Lone = defineApi('lone', { put: { http: 'PUT /lone', ...terms } });
  export const Front = defineApi('front', { put: { http: 'POST /front', ...terms } });`;

const sleeper = (api: string): string => `${imports}
  import { setTimeout } from 'node:timers/promises';
  import { ${api} } from './contracts.ts';
  export default implement(${api}, { handlers: { put: ({ waitMs }) => setTimeout(waitMs, 'done') } });`;

const front = `${imports}
  import { Front, Slow } from './contracts.ts';
  export default implement(Front, {
    uses: { slow: Slow },
    handlers: { put: (input, { slow }) => slow.put(input) },
  });`;

const config = `
  import { Front, Lone, Slow } from './contracts.ts';
  export default {
    services: {
      slow: { module: './slow.ts', api: Slow, instances: 2 },
      lone: { module: './lone.ts', api: Lone },
      front: { module: './front.ts', api: Front },
    },
    routes: [
      { prefix: '/plain', service: 'lone' },
      { prefix: '/strict', service: 'lone', attemptTimeoutMs: 2000 },
    ],
    registry: { port: 0 }, gateway: { port: 0 }, console: false, collector: false,
  };`;

it('completes a PUT of 2.5 s with default settings, but responds 504 with a timeout of 2 s', async () => {
  const folder = new TestFolder(config);
  onTestFinished(() => folder.close());
  const files = { contracts, front, slow: sleeper('Slow'), lone: sleeper('Lone') };
  for (const [name, text] of Object.entries(files)) folder.write(`${name}.ts`, text);
  await folder.up();
  const [gateway, direct] = [await folder.row('gateway'), await folder.row('front-1')];
  const send = async (port: number, method: string, path: string, waitMs = 2_500) => {
    const body = JSON.stringify({ waitMs });
    const response = await fetch(`http://127.0.0.1:${port}${path}`, { method, body });
    return response.ok ? response.json() : response.status;
  };
  // Fast responses shorten the attempt timeout of the typed calls, so that the slow ones are retried.
  for (let count = 0; count < 200; count++) await send(direct.port, 'POST', '/front', 0);
  const responses = await Promise.all([
    send(gateway.port, 'PUT', '/slow'),
    send(gateway.port, 'PUT', '/lone'),
    send(gateway.port, 'POST', '/front'),
    send(direct.port, 'POST', '/front'),
    send(gateway.port, 'PUT', '/plain/lone'),
    send(gateway.port, 'PUT', '/strict/lone'),
  ]);
  expect(responses).toEqual(['done', 'done', 'done', 'done', 'done', 504]);
});
