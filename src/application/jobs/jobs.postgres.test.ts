import { newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { jobsAcceptance } from './testing/acceptance.ts';
import { recoveryAcceptance } from './testing/recovery-acceptance.ts';
import { schedulesAcceptance } from './testing/schedules-acceptance.ts';

jobsAcceptance(newPostgres);
schedulesAcceptance(newPostgres);
recoveryAcceptance(newPostgres);
