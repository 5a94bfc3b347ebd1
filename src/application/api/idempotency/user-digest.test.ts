import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { createLogger } from '../../../foundation/telemetry/index.ts';
import { startService } from '../../service/index.ts';
import { defineApi, implement } from '../index.ts';
import { noDigest, userDigestOf } from './user-digest.ts';

const acme = { id: 'ada', organization: 'acme' };
const globex = { id: 'ada', organization: 'globex' };

describe('the digest of a user', () => {
  it('keeps its stored form', () => {
    expect(userDigestOf({ ...acme, claims: { roles: ['clerk'], level: 2 } })).toBe(
      'C_a4AGwE7e_kNzpLlABX98zrEvppyPD9cQiFEFg3coI',
    );
  });

  it('ignores the order of fields, dates and the claims of a refreshed token', () => {
    const claimsAt = (at) => ({ iat: at, exp: at + 1, nbf: at, jti: `id-${at}`, seen: new Date(at) });
    const first = { ...acme, claims: claimsAt(1), lastOrder: null };
    const second = { lastOrder: new Date(), claims: claimsAt(2), organization: 'acme', id: 'ada' };

    expect(userDigestOf(second)).toBe(userDigestOf(first));
    expect(userDigestOf(JSON.parse(JSON.stringify(second)))).toBe(userDigestOf(first));
  });

  it.each([
    ['a nested field', (n) => ({ claims: { organization: { id: n } } })],
    ['a text that only begins with a date', (n) => ({ organization: `2026-03-01 10:00 fair ${n}` })],
    ['a bigint', (n) => ({ organization: BigInt(n) })],
    ['a Set', (n) => ({ organizations: new Set([n]) })],
    ['a Map', (n) => ({ roles: new Map([[n, 'clerk']]) })],
    ['a shared object', (n, all = [{ id: 0 }, { id: 1 }]) => ({ all, current: all[n] })],
    ['a cycle', (n, user = {}) => Object.assign(user, { organization: { id: n, owner: user } })],
  ])('tells organizations apart by %s', (_what, userIn) => {
    expect(userDigestOf(userIn(0))).toBe(userDigestOf(userIn(0)));
    expect(userDigestOf(userIn(0))).not.toBe(userDigestOf(userIn(1)));
  });

  class Session {
    id = 'ada';
    #organization = 'acme';
    static organizationOf = (session) => session.#organization;
  }

  it.each([
    ['a private field', new Session()],
    ['toJSON', { ...acme, toJSON: () => ({ id: 'ada' }) }],
    ['a nested instance', { id: 'ada', sessions: new Set([new Session()]) }],
    ['a closure', { id: 'ada', organization: () => 'acme' }],
    [
      'a field that is not enumerable',
      Object.defineProperty({ id: 'ada' }, 'organization', { value: 'acme' }),
    ],
    ['a symbol', { id: 'ada', [Symbol('organization')]: 'acme' }],
    ['an inherited field', Object.assign(Object.create({ organization: 'acme' }), { id: 'ada' })],
    ['a proxy', new Proxy({ id: 'ada' }, {})],
  ])('is missing if %s may hide the organization', (_what, user) => {
    expect(userDigestOf(user)).toBe(noDigest);
  });

  it('takes Temporal values and an object without a prototype for plain data', () => {
    const user = { ...acme, seen: Temporal.Now.instant(), trial: Temporal.Duration.from('P1D') };
    expect(userDigestOf(Object.assign(Object.create(null), user))).toBe(
      userDigestOf({ ...acme, trial: 'P1D' }),
    );
  });

  it.each(['2026-03-01', '2026-03-01 10:00:00.123+01', '2026-03-01T10:00:00+01:00[Europe/Berlin]'])(
    'ignores the date %s',
    (seen) => expect(userDigestOf({ ...acme, seen })).toBe(userDigestOf(acme)),
  );
});

describe('a repeated key', () => {
  const terms = { auth: 'required', input: z.object({ number: z.int() }), output: z.string() };
  const operations = {
    issue: { ...terms, http: 'POST /issue', idempotencyKey: ({ number }) => number },
    note: { ...terms, http: 'POST /note', idempotencyKey: 'header' },
  };
  const Invoices = defineApi('invoices', operations, { credentials: { header: 'x-session' } });
  const byOrganization = ({ user }) => user.organization;

  /** Returns a function that starts another instance on the same database. */
  function invoices(userOf = (fields) => fields) {
    const folder = mkdtempDisposableSync(join(tmpdir(), 'invoices-'));
    onTestFinished(() => folder.remove());
    const env = { HOLDFAST_REGISTRY: 'none', HOLDFAST_DATA: folder.path };
    const runs = [];
    const lines = [];
    const log = createLogger({
      format: 'text',
      level: 'warn',
      write: (line) => line.includes('idempotencyScope') && lines.push(line),
    });
    const issue = (_, { user }) => `${user.organization} ${runs.push(user)}`;

    async function start(idempotencyScope) {
      const definition = implement(Invoices, {
        idempotencyScope,
        authenticate: ({ headers }) => userOf(JSON.parse(headers['x-session'])),
        handlers: { issue, note: issue },
      });
      const service = await startService(definition, {
        host: nodeHost({ faultsAllowed: false }),
        env,
        log,
      });
      onTestFinished(() => service.drain(100));

      return async (user, path = '/issue') => {
        const headers = { 'x-session': JSON.stringify(user), 'idempotency-key': 'one' };
        const response = await fetch(service.address + path, {
          method: 'POST',
          headers,
          body: '{"number":1}',
        });
        return response.ok ? response.json() : `${response.status} ${await response.text()}`;
      };
    }
    return { start, runs, lines };
  }

  const refused = expect.stringMatching(/^500 .*the first may have taken effect/);

  it('is neither run nor replayed in another organization', async () => {
    const { start, runs, lines } = invoices();
    const send = await start();

    expect([await send(acme), await send({ ...acme, iat: 2 }), await send(globex)]).toEqual([
      'acme 1',
      'acme 1',
      refused,
    ]);
    expect(runs).toHaveLength(1);
    expect(lines).toHaveLength(1);
  });

  it.each([undefined, false])(
    'is refused to every tenant if it was stored with the scope %s',
    async (earlier) => {
      const { start, runs } = invoices();
      const before = await start(earlier);
      expect([await before(acme), await before(acme, '/note')]).toEqual(['acme 1', 'acme 2']);

      const asTenant = await start(byOrganization);
      expect([await asTenant(acme), await asTenant(globex)]).toEqual([refused, refused]);
      expect(await asTenant(acme, '/note')).toBe('acme 2');
      expect(await (await start(() => null))(acme)).toBe('acme 1');
      expect(runs).toHaveLength(2);
    },
  );

  describe('of a user that is not plain data', () => {
    const hiding = (fields) => ({ ...fields, toJSON: () => ({ id: fields.id }) });

    it('runs once and is then refused, and the log names the option before that', async () => {
      const { start, runs, lines } = invoices(hiding);
      const send = await start();

      expect([await send(acme), await send({ ...acme, id: 'bob' })]).toEqual(['acme 1', 'acme 2']);
      expect(lines).toEqual([expect.stringContaining('is not plain data')]);

      expect([await send(globex), await send(acme)]).toEqual([refused, refused]);
      expect(runs).toHaveLength(2);
    });

    it.each([
      [byOrganization, '/issue'],
      [false, '/issue'],
      [undefined, '/note'],
    ])('is replayed with the scope %s at %s', async (scope, path) => {
      const { start, lines } = invoices(hiding);
      const send = await start(scope);

      expect([await send(acme, path), await send(acme, path)]).toEqual(['acme 1', 'acme 1']);
      expect(lines).toEqual([]);
    });
  });

  it('is replayed to a changed user within a scope', async () => {
    const send = await invoices().start(byOrganization);
    expect([await send(acme), await send(globex)]).toEqual(['acme 1', 'globex 2']);
    expect(await send({ ...acme, role: 'owner' })).toBe('acme 1');
  });

  it.each([
    [undefined, false],
    [false, undefined],
  ])(
    'is replayed to a changed user if it was stored with the scope %s and read with %s',
    async (...scopes) => {
      const { start } = invoices();
      expect(await (await start(scopes[0]))(acme)).toBe('acme 1');
      expect(await (await start(scopes[1]))({ ...acme, role: 'owner' })).toBe('acme 1');
    },
  );

  it('is replayed to a changed user if the client has chosen it', async () => {
    const send = await invoices().start();
    expect(await send(acme, '/note')).toBe('acme 1');
    expect(await send({ ...acme, role: 'owner' }, '/note')).toBe('acme 1');
  });
});
