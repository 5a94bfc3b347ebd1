import { newPostgres } from 'holdfast/database/testing/postgres';
import { managedShopAcceptance } from './testing/managed.ts';

managedShopAcceptance(newPostgres);
