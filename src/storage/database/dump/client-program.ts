/** Runs PostgreSQL's client programs. They use libpq, which reads a URL differently than Holdfast does. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import * as consumers from 'node:stream/consumers';
import { type ConnectionOptions, getCACertificates } from 'node:tls';
import pg from 'pg';
import { HoldfastError, ignore } from '../../../foundation/std/index.ts';
import { findProgram } from '../../private-servers/index.ts';
import type { PostgresUrlSettings } from '../postgres/url.ts';

type ClientProgram = 'pg_dump' | 'pg_restore' | 'psql';

/** How much of the end of a program's standard error a message quotes. */
const quotedErrorLengthMax = 2_000;

/** The parameters that mean the same to libpq. */
const commonParameters = ['options', 'sslcert', 'sslkey', 'sslnegotiation'];

export function requireClientProgram(name: ClientProgram): string {
  const program = findProgram(name, process.env.PATH ?? '');
  if (program !== undefined) return program;

  const remedy = "Install PostgreSQL's client programs, such as Debian's postgresql-client.";
  throw new HoldfastError('failed_precondition', `${name} is not installed. ${remedy}`);
}

interface ProgramRun {
  readonly args: readonly string[];
  /** The database to connect to, if any. */
  readonly database?: PostgresUrlSettings;
  /** It is read to its end, even if the program exits earlier. */
  readonly input?: AsyncIterable<Uint8Array>;
  /** Reads the standard output to its end. */
  readonly read?: (output: Readable) => Promise<unknown>;
}

/** Rejects with the program's own error if it fails. */
export async function runClientProgram(name: ClientProgram, run: ProgramRun): Promise<void> {
  using scratch = mkdtempDisposableSync(join(tmpdir(), 'holdfast-libpq-'));
  const { url, password } = run.database ? libpqTargetOf(run.database, scratch.path) : {};
  const args = url === undefined ? run.args : [`--dbname=${url}`, '--no-password', ...run.args];

  const env = { ...process.env, PGPASSWORD: password };
  const child = spawn(requireClientProgram(name), args, { env, windowsHide: true });
  const closed = once(child, 'close');
  let complaint = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    complaint = (complaint + text).slice(-quotedErrorLengthMax);
  });
  // A program that stops reading says why when it exits.
  child.stdin.on('error', ignore);

  try {
    const reading = run.read?.(child.stdout) ?? child.stdout.resume();
    const [[code, signal]] = await Promise.all([closed, feed(child.stdin, run.input), reading]);
    if (code === 0) return;
    throw new HoldfastError(
      'unavailable',
      `${name} failed: ${complaint.trim() || `it ended with ${code ?? signal}.`}`,
    );
  } finally {
    child.kill();
  }
}

export async function majorVersionOf(name: ClientProgram): Promise<number> {
  let text = '';
  const read = async (output: Readable): Promise<void> => {
    text = await consumers.text(output);
  };
  await runClientProgram(name, { args: ['--version'], read });
  return Number(/\d+/.exec(text)?.[0]);
}

/** Unlike a pipeline, this does not fail if the program exits as soon as it has read all that it needs. */
async function feed(input: Writable, chunks: AsyncIterable<Uint8Array> | undefined): Promise<void> {
  for await (const chunk of chunks ?? []) {
    if (!input.destroyed) await new Promise((resolve) => input.write(chunk, resolve));
  }
  input.end();
}

/** Returns a URL without the password, which every user of the machine could read in a command line. */
export function libpqTargetOf(
  settings: PostgresUrlSettings,
  scratch: string,
): { url: string; password: string | undefined } {
  // A client that never connects applies the driver's defaults and variables.
  const { host, port, user, password, database, ssl } = new pg.Client(settings.connectionString);
  const given = new URL(settings.connectionString).searchParams;

  const sslmode = settings.plaintextString === undefined ? sslModeOf(ssl) : 'prefer';
  const isVerified = sslmode.startsWith('verify');
  const parameters = {
    ...Object.fromEntries(commonParameters.map((name) => [name, given.get(name)])),
    host: host.replace(/^\[(.*)\]$/, '$1'),
    port,
    user,
    dbname: database,
    sslmode,
    sslrootcert: isVerified && (given.get('sslrootcert') ?? writeTrustedAuthorities(scratch)),
    channel_binding: settings.channelBinding,
  };

  const query = Object.entries(parameters).flatMap(([name, value]) =>
    value ? `${name}=${encodeURIComponent(value)}` : [],
  );
  return { url: `postgres://?${query.join('&')}`, password: password || undefined };
}

function sslModeOf(ssl: boolean | ConnectionOptions): string {
  if (!ssl) return 'disable';
  if (ssl === true) return 'verify-full';
  if (ssl.rejectUnauthorized === false) return 'require';
  return ssl.checkServerIdentity === undefined ? 'verify-full' : 'verify-ca';
}

/** libpq trusts no authority by itself, so it gets those that Node trusts. */
function writeTrustedAuthorities(folder: string): string {
  const file = join(folder, 'authorities.pem');
  writeFileSync(file, getCACertificates().join('\n'));
  return file;
}
