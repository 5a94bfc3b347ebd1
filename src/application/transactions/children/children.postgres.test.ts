import { newPostgres } from '../../../storage/database/testing/postgres/index.ts';
import { defineChildSagaTests } from './testing/acceptance.ts';

defineChildSagaTests(newPostgres);
