/** Empty databases for tests. The PostgreSQL equivalents are in `holdfast/database/testing/postgres`. */
export { newSqlite, type TestPlace } from './place.ts';
