import { newPostgres } from '../../../storage/database/testing/postgres/index.ts';
import { idempotencyAcceptance } from './testing/acceptance.ts';

idempotencyAcceptance(newPostgres);
