/** The one way to connect to Redis. The client library is loaded by the first connection. */
export { RedisConnection } from './connection.ts';
export { RedisFailure } from './failure.ts';
