import { sqliteEngine } from '../testing/migrated-databases.ts';
import { managedShopAcceptance } from './testing/managed.ts';

managedShopAcceptance('desk', sqliteEngine);
