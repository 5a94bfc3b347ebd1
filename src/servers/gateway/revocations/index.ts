export { revocationMigrations } from './own-database.ts';
