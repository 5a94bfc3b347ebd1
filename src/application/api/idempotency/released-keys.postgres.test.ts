import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { newSqlite } from '../../../storage/database/testing/index.ts';
import { newPostgres, restoreDump } from '../../../storage/database/testing/postgres/index.ts';
import { startService } from '../../service/index.ts';
import { defineApi, implement } from '../index.ts';

const terms = { auth: 'required', input: z.object({ number: z.int() }), output: z.string() };
const operations = {
  issue: { ...terms, http: 'POST /issue', idempotencyKey: ({ number }) => number },
  note: { ...terms, http: 'POST /note', idempotencyKey: 'header' },
};
const Invoices = defineApi('invoices', operations, { credentials: { header: 'x-session' } });
const acme = { id: 'ada', organization: 'acme', roles: ['clerk'], iat: 2 };

// 0.12.0 stored one response of each operation for that user. Never rewrite these dumps.
it.each([
  ['SQLite', newSqlite],
  ['PostgreSQL', newPostgres],
])('replays the keys of 0.12.0 only to the user of their digest, on %s', async (_name, newPlace) => {
  const place = await newPlace();
  onTestFinished(() => place.remove());
  await restoreDump(place, new URL('testdata/keys-0.12.0', import.meta.url));

  const definition = implement(Invoices, {
    authenticate: ({ headers }) => JSON.parse(headers['x-session']),
    handlers: { issue: () => 'ran again', note: () => 'ran again' },
  });
  const env = { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent', ...place.env };
  const service = await startService(definition, { host: nodeHost({ faultsAllowed: false }), env });
  onTestFinished(() => service.drain(100));

  const send = async (path, user) => {
    const headers = { 'x-session': JSON.stringify(user), 'idempotency-key': 'one' };
    const response = await fetch(service.address + path, { method: 'POST', headers, body: '{"number":1}' });
    return response.ok ? response.json() : response.status;
  };

  expect(await send('/issue', acme)).toBe('acme 1 by 0.12.0');
  expect(await send('/note', acme)).toBe('acme 1 by 0.12.0');
  expect(await send('/issue', { ...acme, organization: 'globex' })).toBe(500);
});
