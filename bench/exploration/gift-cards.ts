import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const unusedRowCount = 200_000;

const server = `const express = require('express');
const { Pool } = require('pg');

const pool = new Pool({ connectionString: process.env.DATABASE_URL });
const app = express().use(express.json());

app.post('/cards', async (request, response) => {
  const { rows } = await pool.query('INSERT INTO cards (cents) VALUES (5000) RETURNING id');
  response.json(rows[0]);
});

app.post('/cards/:id/payments', async ({ params: { id }, body: { cents } }, response) => {
  PAYMENT
  response.sendStatus(rows.length > 0 ? 200 : 409);
});

app.listen(3000);
`;

const payments = {
  'buggy.js': `const { rows } = await pool.query(
    'SELECT cents FROM cards WHERE id = $1 AND cents >= $2', [id, cents]);
  if (rows.length > 0) await pool.query('UPDATE cards SET cents = cents - $2 WHERE id = $1', [id, cents]);`,
  'correct.js': `const { rows } = await pool.query(
    'UPDATE cards SET cents = cents - $2 WHERE id = $1 AND cents >= $2 RETURNING id', [id, cents]);`,
};

const cards = 'CREATE TABLE cards (id serial PRIMARY KEY, cents integer NOT NULL);';
const places = `CREATE TABLE places (id integer PRIMARY KEY, name text);
INSERT INTO places SELECT n, 'Place ' || n FROM generate_series(1, ${unusedRowCount}) n;`;

const json = (value: unknown): object => ({ mimeType: 'application/json', text: JSON.stringify(value) });

const post = (path: string, body: object, reply: unknown): object => ({
  request: { method: 'POST', url: `http://localhost:3000${path}`, postData: json(body) },
  response: { status: 200, content: json(reply) },
});

/** Writes the example of the guide to existing applications, its correction, and two schemas. */
export function writeGiftCardProject(folder: string): void {
  mkdirSync(join(folder, 'node_modules'));
  for (const name of ['express', 'pg'])
    symlinkSync(join(import.meta.dirname, '../../node_modules', name), join(folder, 'node_modules', name));

  for (const [file, payment] of Object.entries(payments))
    writeFileSync(
      join(folder, file),
      server.replace('PAYMENT', () => payment),
    );
  writeFileSync(join(folder, 'small.sql'), cards);
  writeFileSync(join(folder, 'large.sql'), `${cards}\n${places}`);

  const entries = [post('/cards', {}, { id: 1 }), post('/cards/1/payments', { cents: 3_000 }, 'OK')];
  writeFileSync(join(folder, 'checkout.har'), JSON.stringify({ log: { entries } }));
}
