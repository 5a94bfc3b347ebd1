// What a bundler gets for `holdfast`: all that a contracts file needs, and nothing that needs Node.
export { ApiError, defineApi, InvalidInput, withDates } from '../../../application/api/browser/index.ts';
export { defineEvent } from '../../../application/events/browser/index.ts';
export { defineJob } from '../../../application/jobs/browser/index.ts';
export { HoldfastError } from '../../../foundation/std/index.ts';
