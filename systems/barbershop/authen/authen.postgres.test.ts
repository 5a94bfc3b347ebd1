import { newPostgres } from '../database/testing/postgres.ts';
import { authenAcceptance } from './testing/acceptance.ts';
import { usernameAcceptance } from './testing/username-acceptance.ts';

authenAcceptance('PostgreSQL', newPostgres);
usernameAcceptance('PostgreSQL', newPostgres);
