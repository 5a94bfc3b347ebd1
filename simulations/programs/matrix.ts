import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { FaultKind, ProgramOptions, SimulateOptions } from 'holdfast/simulate';

// Each program implements the same wallet with different libraries, and has one bug that the variable BUG
// turns on.

const thirdPartyLibrariesFolder = join(import.meta.dirname, 'libraries');

interface Entry extends ProgramOptions {
  /** The faults that are needed to trigger the program's bug. */
  readonly needs: readonly FaultKind[];
}

const schema = 'schema.sql';

export const thirdPartyLibraryTestPrograms: Readonly<Record<string, Entry>> = {
  'express-pg.cjs': { needs: ['crash'], migrate: 'node express-pg.cjs migrate' },
  'fastify-postgres.mjs': { needs: [], schema },
  'hono-drizzle.mjs': { needs: ['commit'], schema },
  'nest-typeorm.mjs': { needs: [] },
  'knex-ioredis.cjs': { needs: ['pause'], schema },
  'sequelize-redis.cjs': { needs: [], schema },
  'express-prisma.mjs': { needs: ['crash'], schema },
  'bullmq-worker.mjs': { needs: ['crash'], schema },
};

/**
 * Installs the libraries unless they are already installed. Libraries that only the soak test uses are
 * `devDependencies`.
 */
export function installThirdPartyLibraries(which: 'some' | 'all'): void {
  const lock = readFileSync(join(thirdPartyLibrariesFolder, 'package-lock.json'), 'utf8');
  const stampOf = (name: string): string =>
    join(thirdPartyLibrariesFolder, 'node_modules', `.installed-${name}`);
  const isCurrent = (stamp: string): boolean => existsSync(stamp) && readFileSync(stamp, 'utf8') === lock;
  if (isCurrent(stampOf('all')) || isCurrent(stampOf(which))) return;

  // Generating Prisma's client needs no engine, so none is downloaded.
  const env = { ...process.env, PRISMA_SCHEMA_ENGINE_BINARY: process.execPath, CHECKPOINT_DISABLE: '1' };
  const npm = (...args: string[]): unknown =>
    execFileSync('npm', args, { cwd: thirdPartyLibrariesFolder, env });
  npm(
    'ci',
    '--ignore-scripts',
    '--no-audit',
    '--prefer-offline',
    which === 'all' ? '--include=dev' : '--omit=dev',
  );
  if (which === 'all') npm('exec', 'prisma', 'generate');
  writeFileSync(stampOf(which), lock);
}

/**
 * Each amount is a different power of ten, so the digits of a balance show how often each transfer took
 * effect.
 */
const amountsByClient = [
  [1, 10],
  [100, 1_000],
  [10_000, 100_000],
];

/**
 * The buggy version of a program gets only the faults that trigger its bug, and the corrected version gets
 * all faults.
 */
export function walletSimulationOptions(
  main: string,
  version: 'bug' | 'corrected',
): SimulateOptions<unknown> {
  const { needs, ...program } =
    thirdPartyLibraryTestPrograms[main] ??
    assert.fail(`Name one of: ${Object.keys(thirdPartyLibraryTestPrograms).join(', ')}.`);
  return {
    programs: { wallet: { ...program, main, cwd: thirdPartyLibrariesFolder } },
    ...(version === 'bug' && { env: { BUG: '1' }, faults: needs }),
    async workload({ address, sleep }) {
      const headers = { 'content-type': 'application/json' };
      const sendAll = async (amounts: readonly number[]): Promise<void> => {
        for (const amount of amounts) {
          await fetch(`${address('wallet')}/transfers`, {
            method: 'POST',
            headers,
            body: JSON.stringify({ amount }),
          })
            .then((response) => response.text())
            .catch(() => sleep(500));
        }
      };
      await Promise.all(amountsByClient.map(sendAll));
    },
    async invariant({ database }) {
      const [from, to] = await database('wallet')
        .selectFrom('accounts')
        .selectAll()
        .orderBy('id')
        .execute();
      assert.ok(Number(from?.balance) + Number(to?.balance) === 1_000_000, 'Money was made or lost.');
      assert.match(String(to?.balance), /^[01]+$/, 'Money was sent twice.');
    },
  };
}
