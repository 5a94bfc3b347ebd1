import { closeSync, existsSync, fsyncSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { databaseEnginesFolder, databaseNodeName } from './layout.ts';
import { limits } from './limits.ts';

// This marker file exists while the cluster's first start is in progress. Patroni waits forever after an
// interrupted first start, so that is redone from scratch. Invariant: while the marker exists, no service's
// database does, so no data is lost.

const markerIn = (dataFolder: string): string =>
  join(databaseEnginesFolder(dataFolder), 'postgres-bootstrapping');

/** Called before the nodes start. It leaves a cluster that has ever been in service alone. */
export function beginPostgresBootstrap(dataFolder: string): void {
  const folders = Array.from({ length: limits.postgresNodes }, (_, index) =>
    join(databaseEnginesFolder(dataFolder), databaseNodeName('postgres', index)),
  );
  if (existsSync(markerIn(dataFolder))) {
    folders.push(join(databaseEnginesFolder(dataFolder), databaseNodeName('etcd', 0)));
    for (const folder of folders) rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  } else if (!folders.some((folder) => existsSync(folder))) {
    writeFileSync(markerIn(dataFolder), '');
  }
}

/** Called before the first database is created. */
export function endPostgresBootstrap(dataFolder: string): void {
  rmSync(markerIn(dataFolder), { force: true });
  const folder = openSync(databaseEnginesFolder(dataFolder), 'r');
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
}
