// What users import as `holdfast/database/testing/postgres`.
export { newPostgres } from './index.ts';
