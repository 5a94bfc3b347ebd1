import { newSqlite } from '../../storage/database/testing/index.ts';
import { jobsAcceptance } from './testing/acceptance.ts';
import { schedulesAcceptance } from './testing/schedules-acceptance.ts';

jobsAcceptance(newSqlite);
schedulesAcceptance(newSqlite);
