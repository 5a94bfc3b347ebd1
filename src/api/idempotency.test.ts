import { newSqlite } from '../database/testing/index.ts';
import { idempotencyAcceptance } from './testing/acceptance.ts';

idempotencyAcceptance(newSqlite);
