/**
 * A library creates its tables when a service starts it, and then begins to work. A copy needs the tables
 * alone, so the migrations of Holdfast's own tables are listed here.
 */

import { idempotencyMigrations } from '../../../application/api/index.ts';
import { eventMarkMigrations, eventMigrations } from '../../../application/events/index.ts';
import { jobTableMigrations } from '../../../application/jobs/index.ts';
import {
  childSagaMigrations,
  coordinatorMigrations,
  participantMigrations,
  transactionTablePrefix,
} from '../../../application/transactions/index.ts';
import { keyTableMigrations } from '../../../network/identity/index.ts';
import { gatewayCoordinatorServiceName } from '../../../servers/gateway/config/index.ts';
import { revocationMigrations } from '../../../servers/gateway/revocations/index.ts';
import { coordinationMigrationOwner, coordinationMigrations } from '../../../servers/serve/index.ts';
import type { Migrations } from '../../../storage/database/index.ts';

/** The databases that belong to no service of the config. */
export const platformDatabases: ReadonlyMap<string, Migrations> = new Map<string, Migrations>([
  [coordinationMigrationOwner, coordinationMigrations],
  ['gateway', revocationMigrations],
  [gatewayCoordinatorServiceName, []],
]);

/**
 * Each restore has a history, whose one migration has deleted the token keys. It creates nothing, and is
 * copied as it is. Otherwise the first start would delete the copied keys once more.
 */
export const isRestoreHistory = (owner: string): boolean => /^holdfast\/identity\/[^/]+\//.test(owner);

/** Returns the migrations of a history in the service's database, or undefined if it is not Holdfast's. */
export function libraryMigrationsOf(owner: string, service: string): Migrations | undefined {
  const prefix = transactionTablePrefix(service);
  return new Map<string, Migrations>([
    ['holdfast/api', idempotencyMigrations],
    ['holdfast/events', eventMigrations('postgresql')],
    ['holdfast/events/marks', eventMarkMigrations],
    ['holdfast/jobs', jobTableMigrations(false)],
    [`holdfast/identity/${service}`, keyTableMigrations(service)],
    [`${service}/coordinator`, coordinatorMigrations(prefix)],
    [`${service}/coordinator/children`, childSagaMigrations(prefix)],
    [`${service}/participant`, participantMigrations(prefix)],
  ]).get(owner);
}
