import { newSqlite } from 'holdfast/database/testing';
import { chatAcceptance } from './testing/acceptance.ts';
import { readingAcceptance } from './testing/reading-acceptance.ts';

chatAcceptance('SQLite', newSqlite);
readingAcceptance('SQLite', newSqlite);
