/** Empty databases for tests. Those on PostgreSQL are in `holdfast/database/testing/postgres`. */
export { newSqlite, type TestPlace } from './place.ts';
