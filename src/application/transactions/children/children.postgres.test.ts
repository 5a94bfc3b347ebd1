import { newPostgres } from '../../../storage/database/testing/postgres/index.ts';
import { childrenAcceptance } from './testing/acceptance.ts';

childrenAcceptance(newPostgres);
