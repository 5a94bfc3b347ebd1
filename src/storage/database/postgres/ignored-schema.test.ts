import { expect, it } from 'vitest';
import { mayMigrationsOwnServiceTables } from './ignored-schema.ts';

it("does not take a service's platform tables for the shared tables of serve", () => {
  const owners = ['holdfast', 'holdfast/jobs', 'holdfast/events', 'holdfast/idempotency', 'shop', 'shop/x'];
  const ownedBy = (filter) => owners.filter((owner) => mayMigrationsOwnServiceTables(filter, owner));
  expect(ownedBy({ service: 'holdfast' })).toEqual(['holdfast']);
  expect(ownedBy({ service: 'shop' })).toEqual(['shop', 'shop/x']);
  expect(ownedBy({ service: 'shop', hasNoMigrations: true })).toEqual(owners.slice(1));
});
