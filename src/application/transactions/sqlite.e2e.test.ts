import { describe } from 'vitest';
import { newSqlite } from '../../storage/database/testing/index.ts';
import { participantAcceptance, sagaAcceptance } from './testing/acceptance.ts';

describe('sagas on SQLite', () => sagaAcceptance(newSqlite));
describe('participants on SQLite', () => participantAcceptance(newSqlite));
