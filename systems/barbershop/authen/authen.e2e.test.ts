import { newSqlite } from 'holdfast/database/testing';
import { authenAcceptance } from './testing/acceptance.ts';
import { usernameNormalizationAcceptance } from './testing/username-acceptance.ts';

authenAcceptance('SQLite', newSqlite);
usernameNormalizationAcceptance('SQLite', newSqlite);
