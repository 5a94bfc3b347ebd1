import { describe } from 'vitest';
import { newSqlite } from '../../storage/database/testing/index.ts';
import { defineParticipantTests, defineSagaAcceptanceTests } from './testing/acceptance.ts';

describe('sagas on SQLite', () => defineSagaAcceptanceTests(newSqlite));
describe('participants on SQLite', () => defineParticipantTests(newSqlite));
