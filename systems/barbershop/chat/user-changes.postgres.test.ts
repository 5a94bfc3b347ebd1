import { newPostgres } from 'holdfast/database/testing/postgres';
import { userChangesAcceptance } from './testing/user-changes-acceptance.ts';

userChangesAcceptance('PostgreSQL', newPostgres);
