import { newPostgres } from 'holdfast/database/testing/postgres';
import { chatAcceptance } from './testing/acceptance.ts';
import { messageHistoryAcceptance } from './testing/reading-acceptance.ts';

chatAcceptance('PostgreSQL', newPostgres);
messageHistoryAcceptance('PostgreSQL', newPostgres);
