import { randomUUID } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { HoldfastError } from '../../foundation/std/index.ts';
import { fillVariables } from '../../operations/topology/index.ts';
import { supervisorNotRunningText } from '../commands/not-running.ts';
import type { LoadedProject } from '../commands/project.ts';
import { limits } from '../limits.ts';
import { findRunningSupervisor, type SupervisorControlClient } from '../up/driver/control-client.ts';
import { makeDataFolder, refuseIncompleteRestore, restoreMarkerPathOf } from '../up/driver/data-folder.ts';
import { readOsProcessDetails } from '../up/driver/processes.ts';
import { claimDataFolder, releaseDataFolder } from '../up/driver/run-file.ts';
import type { BackupStoreReader, VerifiedBackupManifest } from './archive.ts';
import { readFolderTree, syncFolder, writeFolderTree } from './files.ts';
import {
  type BackupPlan,
  type ProjectDataLocation,
  processesThatMayUseDatabase,
  type RestorePlan,
} from './site.ts';

/** The folders in the data folder that a backup holds. */
export const backedUpFolders = ['data', 'engines'];

/** bin.mjs is not compiled, so it is in `src` in the published package too. */
const bin = fileURLToPath(new URL('../../../src/cli/bin.mjs', import.meta.url));

/**
 * A restore unpacks each backed-up folder into this subfolder of its destination, because each destination
 * may be on a different disk.
 */
const staging = '.restored';

/** Caches are not copied. A restore deletes them, since they would hold newer data than the databases. */
const isCache = (store: string, name: string): boolean => store === 'engines' && /^redis-\d$/.test(name);

/** The data folder of `holdfast up`. */
export class LocalDataFolderLocation implements ProjectDataLocation {
  readonly kind = 'up';
  readonly name: string;
  readonly project: string | null;
  readonly services: string[];
  readonly elsewhere: readonly string[];
  readonly #folder: string;
  readonly #configFile: string;
  /**
   * The platform's servers except the gateway. Their data, which is telemetry, is neither backed up nor
   * restored.
   */
  readonly #servers: readonly string[];

  constructor({ topology, configFile, dataFolder }: LoadedProject, environment: NodeJS.ProcessEnv) {
    const { processes } = topology;
    const manifest = join(dirname(configFile), 'package.json');
    const text = existsSync(manifest) ? new TextDecoder().decode(readFileSync(manifest)) : '{}';
    this.project = JSON.parse(text).name ?? null;
    this.services = [
      ...new Set(processes.flatMap((each) => (each.role === 'service' ? each.service : []))),
    ];
    this.#servers = processes.flatMap(({ role, instance }) =>
      role === 'service' || role === 'gateway' ? [] : instance,
    );
    const postgres = existsSync(join(dataFolder, 'engines', 'postgres-1')) ? '{postgres}' : undefined;
    const outside = processesThatMayUseDatabase(topology).filter(({ env, service }) => {
      const own = fillVariables(env, { postgres, data: join(dataFolder, 'data', service) });
      const { DATABASE_URL: url, DATABASE_FILE: file } = { ...environment, ...own };
      if (url) return !url.includes('{postgres}');
      return file && !resolve(dirname(configFile), file).startsWith(join(dataFolder, 'data', sep));
    });
    this.elsewhere = [...new Set(outside.map(({ service }) => service))];
    this.name = dataFolder;
    this.#folder = dataFolder;
    this.#configFile = configFile;
  }

  async planBackup(): Promise<BackupPlan> {
    refuseIncompleteRestore(this.#folder);
    const stores = backedUpFolders.filter((store) => this.#namesIn(store).length > 0);
    if (stores.length === 0) {
      const names = this.elsewhere.join(', ');
      const why = names && ` The databases of ${names} are kept elsewhere.`;
      throw new HoldfastError(
        'failed_precondition',
        `There is no data in ${this.#folder} to back up.${why}`,
      );
    }
    const client = await this.#findOrClaim();
    // A gateway has a data folder only if it coordinates transactions, in which case the folder holds its
    // transaction log.
    const roles = this.#namesIn('data').includes('gateway') ? ['gateway', 'service'] : ['service'];
    const writers = async () =>
      ((await client?.list())?.processes ?? []).filter(
        ({ role, service }) => roles.includes(role) || (role === 'engine' && service !== 'redis'),
      );
    const live = (await writers()).filter(({ state }) => state !== 'stopped');
    const commands = (action: string, groups: readonly (readonly string[])[]) =>
      groups
        .map((group) => live.flatMap((row) => (group.includes(row.role) ? row.instance : [])))
        .filter((names) => names.length > 0)
        .map((names) => [process.execPath, bin, action, '--data', this.#folder, ...names] as const);
    return {
      stores,
      pause: {
        folder: dirname(this.#configFile),
        stop: commands('stop', [roles, ['engine']]),
        start: commands('start', [['engine'], roles]),
      },
      entriesOf: (store) => {
        const names = this.#namesIn(store).filter((name) => !isCache(store, name));
        return readFolderTree(join(this.#folder, store), names);
      },
      stoppedState: async () => {
        const rows = await writers();
        return rows.some(({ state }) => state !== 'stopped')
          ? undefined
          : rows.map(({ since }) => since).join();
      },
    };
  }

  async planRestore({ stores }: VerifiedBackupManifest): Promise<RestorePlan> {
    const unknown = stores.find((store) => !backedUpFolders.includes(store));
    if (unknown !== undefined) {
      throw new HoldfastError(
        'invalid_argument',
        `The backup has a store ${unknown}, which up does not use.`,
      );
    }
    const paths = backedUpFolders.flatMap((store) =>
      this.#namesIn(store).map((name) => join(this.#folder, store, name)),
    );
    const mounted = paths.find((path) => lstatSync(path).dev !== statSync(dirname(path)).dev);
    if (mounted !== undefined) {
      throw new HoldfastError(
        'failed_precondition',
        `${mounted} is a mount point, which cannot be replaced.`,
      );
    }
    if ((await this.#findOrClaim()) !== undefined) {
      throw new HoldfastError(
        'failed_precondition',
        'holdfast up is running. Stop it with: npx holdfast down',
      );
    }
    return {
      hasData: backedUpFolders.some((store) => this.#namesIn(store).length > 0),
      replace: async (read) => {
        await this.#replace(read);
        return `Start it with: npx holdfast up${stores.includes('engines') ? ' --engines' : ''}`;
      },
    };
  }

  /** Replaces the data. The old data is deleted only once all of the new data is on the disk. */
  async #replace(read: (reader: BackupStoreReader) => Promise<unknown>): Promise<void> {
    const stagedOf = (store: string): string => join(this.#folder, store, staging);
    const remove = (path: string): void => rmSync(path, { recursive: true, force: true });
    try {
      for (const store of backedUpFolders) {
        mkdirSync(join(this.#folder, store), { recursive: true });
        remove(stagedOf(store));
        mkdirSync(stagedOf(store), { mode: 0o700 });
      }
      await read((store, entries) => writeFolderTree(stagedOf(store), entries));
      writeFileSync(restoreMarkerPathOf(this.#folder), '');
      await syncFolder(this.#folder);
      for (const store of backedUpFolders) {
        const from = stagedOf(store);
        const to = join(this.#folder, store);
        for (const name of this.#namesIn(store)) remove(join(to, name));
        for (const name of this.#namesIn(join(store, staging)))
          renameSync(join(from, name), join(to, name));
        await syncFolder(to);
      }
      rmSync(restoreMarkerPathOf(this.#folder));
      await syncFolder(this.#folder);
    } finally {
      for (const store of backedUpFolders) remove(stagedOf(store));
    }
  }

  #namesIn(path: string): string[] {
    const folder = join(this.#folder, path);
    const names = existsSync(folder) ? readdirSync(folder) : [];
    return names.filter((name) => name !== staging && !this.#servers.includes(name)).sort();
  }

  /**
   * Returns a client for the running `holdfast up`. If none is running, this process locks the data folder
   * until it exits, so that `up` cannot start.
   */
  async #findOrClaim(): Promise<SupervisorControlClient | undefined> {
    const found = await findRunningSupervisor(this.#folder);
    if (found.kind === 'running') return found.client;
    if (found.kind === 'locked') {
      throw new HoldfastError('failed_precondition', supervisorNotRunningText(found, this.#folder));
    }
    makeDataFolder(this.#folder);
    const { pid } = process;
    const record = {
      id: randomUUID(),
      pid,
      startTicks: readOsProcessDetails(pid)?.startTicks,
      startedAt: new Date().toISOString(),
      config: this.#configFile,
    };
    const claim = await claimDataFolder(
      this.#folder,
      record,
      async ({ id }) => found.kind !== 'dead' || found.record.id !== id,
    );
    if (!claim.ok) {
      const text = `Another holdfast command (pid ${claim.holder.pid}) is using ${this.#folder}.`;
      throw new HoldfastError('failed_precondition', `${text} Wait for it, or stop it.`);
    }
    process.once('exit', () => releaseDataFolder(this.#folder, record.id));
    // Waits for the services of a killed `up` to exit, because they may still be writing.
    if (claim.replaced?.port !== undefined) await setTimeout(limits.orphansWaitMaxMs);
    return undefined;
  }
}
