import { expect, it } from 'vitest';
import * as z from 'zod';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { defineService, readVariables, startService, variable } from '../index.ts';

const schema = {
  RETRIES: variable.integer(1, 9).default(3),
  MODE: variable.oneOf('fast', 'safe'),
  PEERS: variable.list(variable.address(), 2),
  NOTE: variable.text().optional(),
  API_TOKEN: z.string().min(8).optional(),
};

it('trims values and treats an empty one as unset', () => {
  expect(readVariables(schema, { MODE: ' FAST ', RETRIES: ' ', PEERS: 'a:1, [::1]:2' })).toEqual({
    RETRIES: 3,
    MODE: 'fast',
    PEERS: ['a:1', '[::1]:2'],
  });
});

it("reports all mistakes at once, the platform's too, and shows no secret", () => {
  const given = { PORT: 'x', RETRIES: '1e0', PEERS: 'redis://user:secret@a', API_TOKEN: 'secret' };
  expect(() => readVariables(schema, given)).toThrow(
    'PORT must be a whole number from 0 to 65535, not "x". ' +
      'RETRIES must be a whole number from 1 to 9, not "1e0". ' +
      'MODE is not set: it must be fast or safe. ' +
      'PEERS must be up to 2 of host:port, separated by commas, not "redis://...@a". ' +
      'API_TOKEN="..." is invalid: Too small: expected string to have >=8 characters.',
  );
});

it('gives a service its variables as `config`, and does not start it with wrong ones', async () => {
  const service = defineService({
    name: 'shop',
    env: z.object({ VAT: z.coerce.number(), CURRENCY: z.enum(['EUR', 'USD']) }),
    http: (app, { config }) => void app.get('/', () => config),
  });
  const start = (env) =>
    startService(service, {
      host: nodeHost({ faultsAllowed: false }),
      env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent', ...env },
    });
  await expect(start({ VAT: 'high', PORT: '-1' })).rejects.toThrow(
    /^PORT .* VAT="high" is .* CURRENCY is not set/,
  );
  const running = await start({ VAT: '0.2', CURRENCY: 'EUR' });
  expect(await (await fetch(running.address)).json()).toEqual({ VAT: 0.2, CURRENCY: 'EUR' });
  await running.drain();
});
