import { newSqlite } from '../../../storage/database/testing/index.ts';
import { idempotencyAcceptance } from './testing/acceptance.ts';

idempotencyAcceptance(newSqlite);
