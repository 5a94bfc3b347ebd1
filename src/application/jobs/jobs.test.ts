import { newSqlite } from '../../storage/database/testing/index.ts';
import { defineJobAcceptanceTests } from './testing/acceptance.ts';
import { defineScheduleAcceptanceTests } from './testing/schedules-acceptance.ts';

defineJobAcceptanceTests(newSqlite);
defineScheduleAcceptanceTests(newSqlite);
