import { newSqlite } from '../../storage/database/testing/index.ts';
import { defineKeyedScheduleAcceptanceTests } from './testing/keyed-schedules-acceptance.ts';
import { defineJobReadAcceptanceTests } from './testing/reads-acceptance.ts';

defineKeyedScheduleAcceptanceTests(newSqlite);
defineJobReadAcceptanceTests(newSqlite);
