import { newPostgres } from 'holdfast/database/testing/postgres';
import { chatAcceptance } from './testing/acceptance.ts';
import { readingAcceptance } from './testing/reading-acceptance.ts';

chatAcceptance('PostgreSQL', newPostgres);
readingAcceptance('PostgreSQL', newPostgres);
