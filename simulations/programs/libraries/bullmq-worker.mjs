// BullMQ. The bug is in the worker: a job that runs again after a crash has its effect again.
import { Queue, Worker } from 'bullmq';
import express from 'express';
import pg from 'pg';

const connection = { host: 'queue.invalid', port: 6380 };
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const queue = new Queue('transfers', { connection });

const transferOnce = `WITH receipt AS (INSERT INTO receipts VALUES ($1) ON CONFLICT DO NOTHING RETURNING id)
  UPDATE accounts SET balance = balance + CASE accounts.id WHEN 1 THEN -1 ELSE 1 END * $2 FROM receipt`;

async function transfer(job) {
  await pool.query(transferOnce, [process.env.BUG ? crypto.randomUUID() : job.id, job.data.amount]);
}
new Worker('transfers', transfer, { connection });

const app = express().use(express.json());
app.post('/transfers', async ({ body }, response) => {
  const job = await queue.add('transfer', body, { attempts: 3, backoff: 1_000 });
  response.status(202).json({ id: job.id });
});
app.listen(process.env.PORT);
