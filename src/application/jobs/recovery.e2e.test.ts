import { newSqlite } from '../../storage/database/testing/index.ts';
import { defineJobRecoveryTests } from './testing/recovery-acceptance.ts';

defineJobRecoveryTests(newSqlite);
