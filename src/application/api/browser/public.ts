// What a bundler gets for `holdfast/api`.
export { ApiError, defineApi, type ErrorOf, InvalidInput, withDates } from './index.ts';
