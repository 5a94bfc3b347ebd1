import type { ChildProcess } from 'node:child_process';
import { appendFile, rm } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../../../../foundation/ports/index.ts';
import type { TestPlace } from '../place.ts';
import { askPostgres } from './local.ts';
import {
  createPostgresTempFolder,
  runPostgresProgram,
  startPostgresProgram,
  stopPostgresProgram,
} from './programs.ts';

export interface PostgresClusterOptions {
  /** Streaming replicas. A commit waits until one of them has received it. */
  readonly replicas: number;
  /** Where the primary keeps its tables. Its WAL stays in a temporary folder. */
  readonly tablesFolder?: string | undefined;
}

/** One server process on a free loopback port. */
export class PostgresServer {
  readonly folder: string;
  readonly port: number;
  #process: ChildProcess | undefined;

  constructor(folder: string, port: number) {
    this.folder = folder;
    this.port = port;
  }

  /** `host:port`, as `Database.status()` reports it. */
  get name(): string {
    return `127.0.0.1:${this.port}`;
  }

  get url(): string {
    return `postgres://postgres@${this.name}/postgres`;
  }

  ask(sql: string): Promise<readonly Record<string, unknown>[]> {
    return askPostgres(sql, this.url);
  }

  async start(): Promise<void> {
    const args = ['-D', this.folder, '-p', String(this.port)];
    this.#process = await startPostgresProgram(
      'postgres',
      args,
      /ready to accept (read.only )?connections/,
    );
  }

  /** Sends SIGKILL to the postmaster; its children exit when they notice. */
  kill(): Promise<void> {
    return stopPostgresProgram(this.#process, 'SIGKILL');
  }

  /** Stops without a checkpoint, so that the next start runs crash recovery. */
  stop(): Promise<void> {
    return stopPostgresProgram(this.#process, 'SIGQUIT');
  }

  /** Makes this server a standby of `primary`, from a new base backup. */
  async cloneFrom(primary: PostgresServer): Promise<void> {
    await rm(this.folder, { recursive: true, force: true });
    await runPostgresProgram('pg_basebackup', [
      '-d',
      primary.url,
      '-D',
      this.folder,
      '-R',
      '-c',
      'fast',
      '--no-sync',
    ]);
    await this.start();
  }

  async pauseReplay(): Promise<void> {
    await this.ask('SELECT pg_wal_replay_pause()');
    await this.until("pg_get_wal_replay_pause_state() = 'paused'");
  }

  async resumeReplay(): Promise<void> {
    await this.ask('SELECT pg_wal_replay_resume()');
  }

  /** Polls an SQL condition for at most 15 s. */
  async until(condition: string): Promise<void> {
    const endMs = performance.now() + 15_000;
    while ((await this.ask(`SELECT ${condition} AS holds`))[0]?.holds !== true) {
      if (performance.now() > endMs) throw new Error(`Not within 15 s on ${this.name}: ${condition}`);
      await sleep(20);
    }
  }
}

/** A primary and its streaming replicas, started from the programs on this machine. */
export class PostgresCluster implements TestPlace {
  readonly servers: readonly PostgresServer[];
  primary: PostgresServer;
  readonly #folder: string;

  static async start({ replicas, tablesFolder }: PostgresClusterOptions): Promise<PostgresCluster> {
    const folder = await createPostgresTempFolder();
    const primary = new PostgresServer(path.join(tablesFolder ?? folder, 'postgres'), await freePort());
    const others: PostgresServer[] = [];
    while (others.length < replicas) {
      others.push(new PostgresServer(path.join(folder, `replica-${others.length}`), await freePort()));
    }
    const cluster = new PostgresCluster(folder, primary, others);
    try {
      await cluster.#create();
    } catch (error) {
      await cluster.remove();
      throw error;
    }
    return cluster;
  }

  private constructor(folder: string, primary: PostgresServer, replicas: readonly PostgresServer[]) {
    this.#folder = folder;
    this.primary = primary;
    // The primary comes last, so that a client has to look for it.
    this.servers = [...replicas, primary];
  }

  get replicas(): readonly PostgresServer[] {
    return this.servers.filter((server) => server !== this.primary);
  }

  get place(): { readonly url: string } {
    return { url: `postgres://postgres@${this.servers.map(({ name }) => name).join(',')}/postgres` };
  }

  get env(): Readonly<Record<string, string>> {
    return { DATABASE_URL: this.place.url };
  }

  /** Does what Patroni would: promotes the replica that has received most, and points the others to it. */
  async promote(): Promise<PostgresServer> {
    const select = "SELECT pg_last_wal_receive_lsn() - '0/0' AS lsn";
    const ranked = await Promise.all(
      this.replicas.map(async (server) => ({ server, lsn: Number((await server.ask(select))[0]?.lsn) })),
    );
    const [next, ...others] = ranked.sort((a, b) => b.lsn - a.lsn).map(({ server }) => server);
    if (next === undefined) throw new Error('There is no replica to promote.');
    await next.ask('SELECT pg_promote()');
    this.primary = next;
    for (const server of others) {
      await server.ask(`ALTER SYSTEM SET primary_conninfo = '${next.url}'`);
      await server.ask('SELECT pg_reload_conf()');
    }
    return next;
  }

  async remove(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.stop()));
    await rm(this.#folder, { recursive: true, force: true });
  }

  async #create(): Promise<void> {
    const { primary, replicas } = this;
    const wal = ['--waldir', path.join(this.#folder, 'wal')];
    const initdb = [
      '-D',
      primary.folder,
      ...wal,
      '-U',
      'postgres',
      '-A',
      'trust',
      '-E',
      'UTF8',
      '--no-sync',
    ];
    await runPostgresProgram('initdb', initdb);
    const settings = [
      "listen_addresses = '127.0.0.1'",
      "unix_socket_directories = ''",
      // Durability is not needed, because tests kill only processes, never the machine.
      'fsync = off',
      'shared_buffers = 16MB',
      // Use files, because a killed server would leave its shared memory segments in /dev/shm.
      'dynamic_shared_memory_type = mmap',
      'wal_keep_size = 256MB',
      'wal_retrieve_retry_interval = 100ms',
      ...(replicas.length === 0 ? [] : ["synchronous_standby_names = 'ANY 1 (*)'"]),
    ];
    await appendFile(path.join(primary.folder, 'postgresql.conf'), `${settings.join('\n')}\n`);
    await primary.start();
    for (const replica of replicas) await replica.cloneFrom(primary);
    await primary.until(
      `(SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming') = ${replicas.length}`,
    );
  }
}
