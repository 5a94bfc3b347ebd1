// Hono, Drizzle and argon2. The bug needs a lost connection: a commit of unknown outcome is tried again.
import { serve } from '@hono/node-server';
import argon2 from 'argon2';
import { sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { integer, pgTable } from 'drizzle-orm/pg-core';
import { Hono } from 'hono';

const accounts = pgTable('accounts', { id: integer(), balance: integer() });
const database = drizzle(process.env.DATABASE_URL);

const app = new Hono().post('/transfers', async (context) => {
  const { amount } = await context.req.json();
  const balance = sql`balance + CASE id WHEN 1 THEN -1 ELSE 1 END * ${amount}`;
  const transfer = () => database.update(accounts).set({ balance });

  await (process.env.BUG ? transfer().catch(transfer) : transfer());
  return context.json({ receipt: await argon2.hash(String(amount), { memoryCost: 1_024 }) });
});

serve({ fetch: app.fetch, port: 3000 });
