import { newPostgres } from 'holdfast/database/testing/postgres';
import { authenAcceptance } from './testing/acceptance.ts';
import { usernameNormalizationAcceptance } from './testing/username-acceptance.ts';

authenAcceptance('PostgreSQL', newPostgres);
usernameNormalizationAcceptance('PostgreSQL', newPostgres);
