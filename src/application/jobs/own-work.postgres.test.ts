import { newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { defineKeyedScheduleAcceptanceTests } from './testing/keyed-schedules-acceptance.ts';
import { defineJobReadAcceptanceTests } from './testing/reads-acceptance.ts';

defineKeyedScheduleAcceptanceTests(newPostgres);
defineJobReadAcceptanceTests(newPostgres);
