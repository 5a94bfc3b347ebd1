import { constants, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import {
  clockAcceptance,
  type DiskStage,
  diskAcceptance,
  networkAcceptance,
  randomAcceptance,
  untilReal,
} from '../acceptance/index.ts';
import type { DiskOutcome } from '../index.ts';
import { nodeHost } from './index.ts';

const host = nodeHost({ faultsAllowed: true });

clockAcceptance('Node', () => ({ clock: host.clock, until: untilReal }));

randomAcceptance('Node', () => host.random);

networkAcceptance('Node', () => ({
  server: host.network,
  client: host.network,
  host: '127.0.0.1',
  // An invalid host name, which fails without a DNS query.
  nowhere: { host: 'no host', port: 80 },
  until: untilReal,
}));

diskAcceptance('Node', (): DiskStage => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-disk-'));
  return {
    disk: host.disk,
    folder,
    faults: host.faults,
    until: untilReal,
    close: () => rmSync(folder, { recursive: true, force: true }),
  };
});

it.runIf(process.platform === 'linux')(
  'makeDirectory fails with not-found under /proc instead of retrying for ever',
  async () => {
    const made = await new Promise<DiskOutcome<void>>((done) =>
      host.disk.makeDirectory('/proc/none/at/all', done),
    );
    expect(made).toMatchObject({ ok: false, failure: { kind: 'not-found' } });
  },
);

/** Returns the flags with which this process has opened a file, as Linux reports them. */
function openFlagsOf(path) {
  const { ino, dev } = statSync(path);
  const descriptor = readdirSync('/proc/self/fd').find((name) => {
    const opened = statSync(`/proc/self/fd/${name}`, { throwIfNoEntry: false });
    return opened?.ino === ino && opened.dev === dev;
  });
  const [, octal] = /flags:\s+(\d+)/.exec(readFileSync(`/proc/self/fdinfo/${descriptor}`, 'utf8'));
  return Number.parseInt(octal, 8);
}

// Only a power cut would show the flag's effect.
it.runIf(process.platform === 'linux')('opens a write-through file with O_DSYNC', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-disk-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'file');

  const opened = await new Promise((done) =>
    host.disk.open(path, { create: true, writeThrough: true }, done),
  );
  onTestFinished(() => new Promise((done) => opened.value.close(done)));

  expect(openFlagsOf(path) & constants.O_DSYNC).toBe(constants.O_DSYNC);
});
