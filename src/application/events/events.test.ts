import { newSqlite } from '../../storage/database/testing/index.ts';
import { defineEventAcceptanceTests } from './testing/acceptance.ts';

defineEventAcceptanceTests(newSqlite);
