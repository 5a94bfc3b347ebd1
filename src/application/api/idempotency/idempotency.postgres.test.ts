import { newPostgres } from '../../../storage/database/testing/postgres/index.ts';
import { defineIdempotencyTests } from './testing/acceptance.ts';

defineIdempotencyTests(newPostgres);
