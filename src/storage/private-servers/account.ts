import { spawnSync } from 'node:child_process';
import { HoldfastError } from '../../foundation/std/index.ts';

/**
 * The OS user that the database programs (PostgreSQL, Redis, etcd) run as, since PostgreSQL refuses to run as
 * root.
 */
export interface DatabaseOsAccount {
  /** The user to switch to, who must own the data. */
  readonly owner?: { readonly uid: number; readonly gid: number };
  /** A command to put before the program. */
  readonly prefix: readonly string[];
}

/**
 * When run as root, chooses the user `postgres`, or else `nobody`. If that user cannot access one of the
 * paths, as under /root, the programs run in a user namespace that maps root to that user. Throws
 * `failed_precondition` if that is not possible either.
 */
export function chooseDatabaseOsAccount(paths: readonly string[]): DatabaseOsAccount {
  if (process.getuid?.() !== 0) return { prefix: [] };
  const id = (flag: string, name: string): number =>
    Number.parseInt(spawnSync('id', [flag, name], { encoding: 'utf8' }).stdout, 10);
  const name = id('-u', 'postgres') > 0 ? 'postgres' : 'nobody';
  const owner = { uid: id('-u', name), gid: id('-g', name) };
  if (!(owner.uid > 0)) {
    const text =
      'PostgreSQL does not run as root, and there is no user postgres. Run this as another user.';
    throw new HoldfastError('failed_precondition', text);
  }
  const hidden = paths.find((path) => spawnSync('test', ['-x', path], owner).status !== 0);
  if (hidden === undefined) return { owner, prefix: [] };
  const options = ['--user', `--map-user=${owner.uid}`, `--map-group=${owner.gid}`];
  if (spawnSync('unshare', [...options, 'true']).status === 0) return { prefix: ['unshare', ...options] };
  throw new HoldfastError(
    'failed_precondition',
    `The engines do not run as root, and the user ${name} cannot reach ${hidden}. ` +
      'Run this as another user, or choose a folder such as --data /var/tmp/holdfast.',
  );
}
