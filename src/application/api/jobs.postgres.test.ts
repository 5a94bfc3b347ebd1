import { newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { jobsAcceptance } from './testing/jobs-acceptance.ts';
import { schedulesAcceptance } from './testing/schedules-acceptance.ts';

jobsAcceptance(newPostgres);
schedulesAcceptance(newPostgres);
