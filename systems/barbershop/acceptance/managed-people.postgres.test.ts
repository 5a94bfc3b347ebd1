import { ownPostgresEngine } from '../testing/postgres-engine.ts';
import { managedShopAcceptance } from './testing/managed.ts';

managedShopAcceptance('people', ownPostgresEngine());
