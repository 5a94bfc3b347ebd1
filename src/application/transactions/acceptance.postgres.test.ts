import { describe } from 'vitest';
import { newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { participantAcceptance, sagaAcceptance } from './testing/acceptance.ts';

describe('sagas on PostgreSQL', () => sagaAcceptance(newPostgres));
describe('participants on PostgreSQL', () => participantAcceptance(newPostgres));
