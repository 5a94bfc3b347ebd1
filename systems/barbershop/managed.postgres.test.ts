import { newPostgres } from 'holdfast/database/testing/postgres';
import { managedShopAcceptance } from './testing/managed-acceptance.ts';

managedShopAcceptance(newPostgres);
