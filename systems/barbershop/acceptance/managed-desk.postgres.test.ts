import { postgresEngine } from '../testing/postgres-engine.ts';
import { managedShopAcceptance } from './testing/managed.ts';

managedShopAcceptance('desk', postgresEngine);
