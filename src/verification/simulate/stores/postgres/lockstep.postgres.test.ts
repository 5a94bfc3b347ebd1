import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { setTimeout } from 'node:timers/promises';
import pg from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { defineService } from '../../../../application/service/index.ts';
import { simulate } from '../../../../operations/scenario/index.ts';
import { askPostgres, postgresUrl } from '../../../../storage/database/testing/postgres/index.ts';

const bank = defineService({
  name: 'bank',
  database: {
    migrations: [
      ['CREATE TABLE accounts (id {id}, cents INTEGER)', 'INSERT INTO accounts (cents) VALUES (1), (2)'],
    ],
  },
  http() {},
});

/** Runs `use` for each seed with a way to open plain connections, and returns its results. */
async function withConnections(use, seeds = 1) {
  const results = [];
  const connect = async () => {
    const client = new pg.Client('postgres://any@postgres.simulated:5432/bank').on('error', () => {});
    await client.connect();
    return (text, values) =>
      client.query(text, values).then(
        ({ rows }) => rows,
        ({ code, message }) => code ?? message,
      );
  };
  const workload = async () => void results.push(await use(await connect(), await connect()));
  await simulate({
    services: [bank],
    instances: 1,
    postgres: postgresUrl,
    seeds,
    workload,
    invariant() {},
  });
  return results;
}

const add = 'UPDATE accounts SET cents = cents + 10 WHERE id = $1';
const timed = async (work) => {
  const startMs = Date.now();
  return [await work, Math.round((Date.now() - startMs) / 1_000)];
};

it.each(['DISCARD ALL', 'RESET ALL'])(
  'still blocks a statement on virtual time after %s',
  async (reset) => {
    const [waited] = await withConnections(async (a, b) => {
      await a('BEGIN');
      await a(add, [1]);
      await b(reset);
      void setTimeout(2_000).then(() => a('COMMIT'));
      return timed(b(`${add} RETURNING cents`, [1]));
    });

    expect(waited).toEqual([[{ cents: 21 }], 2]);
  },
);

it('blocks a statement until the lock is free, and applies timeouts on virtual time', async () => {
  const [seen] = await withConnections(async (a, b) => {
    await a('BEGIN');
    await a(add, [1]);
    await b('SET lock_timeout = 3000');
    const lockTimeout = await timed(b(add, [1]));
    await b("SET lock_timeout = 0; SET statement_timeout = '4s'");
    const statementTimeout = await timed(b('SELECT pg_sleep(60)'));
    const refused = await b('SELECT * FROM accounts FOR UPDATE NOWAIT');
    void setTimeout(2_000).then(() => a('COMMIT'));
    const waited = await timed(b(`${add} RETURNING cents`, [1]));
    await a('SET idle_in_transaction_session_timeout = 1000; BEGIN');
    await a(add, [2]);
    return {
      lockTimeout,
      statementTimeout,
      refused,
      waited,
      idle: await timed(b(`${add} RETURNING cents`, [2])),
    };
  });
  expect(seen).toEqual({
    lockTimeout: ['55P03', 3],
    statementTimeout: ['57014', 4],
    refused: '55P03',
    waited: [[{ cents: 21 }], 2],
    idle: [[{ cents: 12 }], 1],
  });
});

it('fails one transaction of a deadlock, and starts each seed with the same rows and ids', async () => {
  const seen = await withConnections(async (a, b) => {
    const transfer = async (query, first, second) => {
      await query('BEGIN');
      await query(add, [first]);
      await setTimeout(50);
      const outcome = await query(add, [second]);
      await query('COMMIT');
      return outcome;
    };
    const outcomes = await Promise.all([transfer(a, 1, 2), transfer(b, 2, 1)]);
    await a('INSERT INTO accounts (cents) VALUES (3)');
    const rows = await a("SELECT string_agg(id || ':' || cents, ' ' ORDER BY id) AS text FROM accounts");
    return { victim: outcomes.indexOf('40P01'), text: rows[0].text };
  }, 6);
  expect(new Set(seen.map(({ victim }) => victim))).toEqual(new Set([0, 1]));
  expect(new Set(seen.map(({ text }) => text))).toEqual(new Set(['1:11 2:12 3:3']));
});

it('removes its databases, also after a failure', async () => {
  let name = '';
  const failing = withConnections(async (a) => {
    [{ name }] = await a('SELECT current_database() AS name');
    throw new Error('The workload fails.');
  });
  await expect(failing).rejects.toThrow('The workload fails.');
  expect(name).toMatch(/^holdfast_sim_/);
  expect(await askPostgres(`SELECT 1 FROM pg_database WHERE datname = '${name}'`)).toEqual([]);
});

it('removes the databases of a simulation that was killed', async () => {
  const name = `holdfast_sim_0_${randomBytes(6).toString('hex')}_0`;
  await askPostgres(`CREATE DATABASE ${name}`);
  await withConnections(() => {});
  expect(await askPostgres(`SELECT 1 FROM pg_database WHERE datname = '${name}'`)).toEqual([]);
});

it('finds that a repeated call adds to a NUMERIC column', async () => {
  const reportFolder = mkdtempSync(`${tmpdir()}/holdfast-pages-`);
  onTestFinished(() => rmSync(reportFolder, { recursive: true }));
  const config = new URL('../../testing/fixtures/blog.config.ts', import.meta.url);
  await expect(
    simulate({
      config,
      env: { BUG: 'sum' },
      instances: 1,
      faults: [],
      replay: 'repeat:blog.tag',
      postgres: postgresUrl,
      reportFolder,
    }),
  ).rejects.toThrow('each delivery changes the table totals of blog');
});

it('names the PostgreSQL server in the error when it is unusable', async () => {
  const options = { services: [bank], workload() {}, invariant() {} };
  await expect(simulate({ ...options, postgres: `${postgresUrl}/holdfast_missing` })).rejects.toThrow(
    /PostgreSQL server of the simulation cannot be used.*does not exist/,
  );
});
