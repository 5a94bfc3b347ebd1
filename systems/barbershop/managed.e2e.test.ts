import { newSqlite } from 'holdfast/testing';
import { managedShopAcceptance } from './testing/managed-acceptance.ts';

managedShopAcceptance(newSqlite);
