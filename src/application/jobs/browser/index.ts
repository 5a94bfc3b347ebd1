// The browser build of `holdfast/jobs`: all that a contracts file needs, and nothing that needs Node.
export { defineJob } from '../job.ts';
