import { spawnSync } from 'node:child_process';
import { readFileSync, realpathSync } from 'node:fs';
import { dirname } from 'node:path';
import { HoldfastError } from '../../foundation/std/index.ts';
import { findProgram } from '../../storage/private-servers/index.ts';
import type { EngineName } from '../topology/index.ts';

/**
 * The absolute paths of the database programs. The paths for a database (PostgreSQL or Redis) that is not
 * needed are empty.
 */
export interface DatabaseExecutablePaths {
  readonly postgresFolder: string;
  readonly patroni: string;
  readonly etcd: string;
  readonly redis: string;
}

/**
 * Finds the programs of these databases (PostgreSQL or Redis). Throws one `failed_precondition` that names
 * all missing programs.
 */
export function findDatabaseExecutables(
  engines: readonly EngineName[],
  path: string,
): DatabaseExecutablePaths {
  if (process.platform === 'win32') {
    throw new HoldfastError('failed_precondition', '--engines does not run on Windows. Use WSL.');
  }
  const missing: [what: string, packages: string][] = [];
  const find = (engine: EngineName, name: string, packages: string): string => {
    if (!engines.includes(engine)) return '';
    const found = findProgram(name, path);
    if (found === undefined) missing.push([name, packages]);
    return found ?? '';
  };
  const initdb = find('postgres', 'initdb', 'postgresql');
  const patroni = find('postgres', 'patroni', 'patroni python3-etcd');
  const etcd = find('postgres', 'etcd', 'etcd-server');
  const redis = find('redis', 'redis-server', 'redis-server');
  if (patroni !== '' && lacksEtcdClient(patroni)) missing.push(["Patroni's etcd client", 'python3-etcd']);
  if (missing.length > 0) {
    const names = new Intl.ListFormat('en').format(missing.map(([what]) => what));
    const install = `sudo apt-get install ${missing.map(([, packages]) => packages).join(' ')}`;
    const text = `--engines cannot find ${names}. On Debian or Ubuntu: ${install}`;
    throw new HoldfastError('failed_precondition', text);
  }
  return { postgresFolder: initdb && dirname(realpathSync(initdb)), patroni, etcd, redis };
}

function lacksEtcdClient(patroni: string): boolean {
  const python = /^#! ?(\/\S*python[\d.]*)\s/.exec(readFileSync(patroni, 'latin1'))?.[1];
  if (python === undefined) return false;
  return spawnSync(python, ['-c', 'import etcd'], { stdio: 'ignore' }).status !== 0;
}
