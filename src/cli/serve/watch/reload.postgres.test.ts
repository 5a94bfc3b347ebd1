import { it } from 'vitest';
import { checkReloadsOnPrivatePostgres } from '../testing/postgres-shop.ts';

it('refuses and loses no order on the private PostgreSQL, and leaves no process', () =>
  checkReloadsOnPrivatePostgres());
