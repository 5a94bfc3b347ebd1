/** A Redis of a test's own. */
export { RedisServer } from './redis-server.ts';
