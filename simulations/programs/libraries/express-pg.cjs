// Express, pg, dotenv, bcrypt and `process.on`. The bug needs a crash: two writes without a transaction.
require('dotenv').config({ path: 'settings.env' });
const { readFileSync } = require('node:fs');
const bcrypt = require('bcrypt');
const express = require('express');
const { Pool } = require('pg');

const pool = new Pool({ host: process.env.WALLET_DATABASE_HOST, port: 6543, ssl: true });
const add = 'UPDATE accounts SET balance = balance + $2 WHERE id = $1';
const app = express().use(express.json());

process.on('uncaughtException', (error) => {
  console.error(error);
  process.exit(1);
});

app.post('/transfers', async ({ body: { amount } }, response) => {
  const receipt = await bcrypt.hash(String(amount), 4);
  const client = await pool.connect();
  try {
    if (!process.env.BUG) await client.query('BEGIN');
    await client.query(add, [1, -amount]);
    await client.query(add, [2, amount]);
    if (!process.env.BUG) await client.query('COMMIT');
  } finally {
    client.release();
  }
  response.json({ receipt });
});

if (process.argv[2] === 'migrate') pool.query(readFileSync('schema.sql', 'utf8')).then(() => pool.end());
else if (require.main === module) app.listen(8080);
