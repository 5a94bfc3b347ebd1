// knex, ioredis with Lua, and winston with a file. The bug needs a stall beyond the expiry of a lock.
const { setTimeout } = require('node:timers/promises');
const express = require('express');
const Redis = require('ioredis');
const knex = require('knex')({ client: 'pg', connection: process.env.DATABASE_URL });
const winston = require('winston');

const log = winston.createLogger({
  transports: [new winston.transports.File({ filename: 'logs/all.log' })],
});
const redis = new Redis({ host: 'cache.invalid', password: 'any' });
redis.defineCommand('unlock', {
  numberOfKeys: 1,
  lua: "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end",
});

const app = express().use(express.json());
app.post('/transfers', async ({ body: { amount } }, response) => {
  const owner = crypto.randomUUID();
  while (!(await redis.set('lock:1', owner, 'PX', 2_000, 'NX'))) await setTimeout(200);

  const { balance } = await knex('accounts').where({ id: 1 }).first();
  const isDone = await knex.transaction(async (transaction) => {
    const unchanged = process.env.BUG ? { id: 1 } : { id: 1, balance };
    const count = await transaction('accounts')
      .where(unchanged)
      .update({ balance: balance - amount });
    return count > 0 && transaction('accounts').where({ id: 2 }).increment('balance', amount);
  });

  await redis.unlock('lock:1', owner);
  log.info('transferred', { amount, isDone });
  response.sendStatus(isDone ? 200 : 409);
});
app.listen(process.env.PORT);
