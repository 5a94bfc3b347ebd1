/** A private Redis server for tests. */
export { RedisServer } from './redis-server.ts';
