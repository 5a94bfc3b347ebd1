import { newSqlite } from '../../../storage/database/testing/index.ts';
import { defineIdempotencyTests } from './testing/acceptance.ts';

defineIdempotencyTests(newSqlite);
