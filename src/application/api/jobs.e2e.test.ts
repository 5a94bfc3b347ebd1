import { newSqlite } from '../../storage/database/testing/index.ts';
import { jobsAcceptance } from './testing/jobs-acceptance.ts';
import { recoveryAcceptance } from './testing/recovery-acceptance.ts';
import { schedulesAcceptance } from './testing/schedules-acceptance.ts';

jobsAcceptance(newSqlite);
schedulesAcceptance(newSqlite);
recoveryAcceptance(newSqlite);
