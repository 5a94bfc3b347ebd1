import { newPostgres } from 'holdfast/database/testing/postgres';
import { authenAcceptance } from './testing/acceptance.ts';
import { usernameAcceptance } from './testing/username-acceptance.ts';

authenAcceptance('PostgreSQL', newPostgres);
usernameAcceptance('PostgreSQL', newPostgres);
