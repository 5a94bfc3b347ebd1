import { describe } from 'vitest';
import { newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { defineParticipantTests, defineSagaAcceptanceTests } from './testing/acceptance.ts';

describe('sagas on PostgreSQL', () => defineSagaAcceptanceTests(newPostgres));
describe('participants on PostgreSQL', () => defineParticipantTests(newPostgres));
