import { newSqlite } from 'holdfast/database/testing';
import { authenAcceptance } from './testing/acceptance.ts';
import { usernameAcceptance } from './testing/username-acceptance.ts';

authenAcceptance('SQLite', newSqlite);
usernameAcceptance('SQLite', newSqlite);
