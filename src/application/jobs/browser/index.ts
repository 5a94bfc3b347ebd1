// What a bundler gets for `holdfast/jobs`: all that a contracts file needs, and nothing that needs Node.
export { defineJob } from '../job.ts';
