import { newSqlite } from 'holdfast/database/testing';
import { chatAcceptance } from './testing/acceptance.ts';
import { messageHistoryAcceptance } from './testing/reading-acceptance.ts';

chatAcceptance('SQLite', newSqlite);
messageHistoryAcceptance('SQLite', newSqlite);
