import { newSqlite } from 'holdfast/database/testing';
import { userChangesAcceptance } from './testing/user-changes-acceptance.ts';

userChangesAcceptance('SQLite', newSqlite);
