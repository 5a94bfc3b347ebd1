import { newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { defineJobAcceptanceTests } from './testing/acceptance.ts';
import { defineJobRecoveryTests } from './testing/recovery-acceptance.ts';
import { defineScheduleAcceptanceTests } from './testing/schedules-acceptance.ts';

defineJobAcceptanceTests(newPostgres);
defineScheduleAcceptanceTests(newPostgres);
defineJobRecoveryTests(newPostgres);
