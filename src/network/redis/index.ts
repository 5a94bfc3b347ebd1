/** The one way to connect to Redis. It loads the client library, so import it only where Redis is used. */
export { createRedisClient } from './client.ts';
