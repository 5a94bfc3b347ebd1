import type { DatabaseOsAccount } from '../../storage/private-servers/index.ts';
import type { DatabaseNodeKind } from './layout.ts';
import type { DatabaseExecutablePaths } from './programs.ts';

/**
 * The configuration that `up` passes to a node's runner. It is on the command line, so it holds no secret.
 */
export interface DatabaseNodeRunnerConfig {
  readonly engine: DatabaseNodeKind;
  readonly index: number;
  readonly dataFolder: string;
  readonly programs: DatabaseExecutablePaths;
  readonly account: DatabaseOsAccount;
  /** The PostgreSQL databases that services need. */
  readonly databases: readonly string[];
}

/** How to run one PostgreSQL, Redis or etcd node, in a folder of its own. */
export interface DatabaseNodeSpec {
  /** Files to write at every start, and files to write only if they are missing. */
  readonly files: Readonly<Record<string, string>>;
  readonly initialFiles?: Readonly<Record<string, string>>;
  readonly command: readonly string[];
  /** Where the server logs, in the node's folder. The program's standard error is passed on. */
  readonly log: string;
  /** Whether the server is down, so that a program that is being stopped has nothing left to save. */
  isDown?(): boolean;
  /** A shell script and its arguments. It runs outside the process group, once the runner has ended. */
  readonly cleanUp?: readonly [script: string, ...args: string[]];
  /** Resolves to the node's role if it is fully in service. Otherwise it rejects or resolves to undefined. */
  check(): Promise<'primary' | 'replica' | undefined>;
}
