import { newSqlite } from 'holdfast/testing';
import { managedShopAcceptance } from './testing/managed.ts';

managedShopAcceptance(newSqlite);
