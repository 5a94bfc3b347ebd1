// Prisma 7. The bug: one write inside a transaction's callback uses the client outside it.
import { PrismaPg } from '@prisma/adapter-pg';
import { PrismaClient } from '@prisma/client';
import express from 'express';

const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: process.env.DATABASE_URL }) });
const add = (client, id, increment) =>
  client.accounts.update({ where: { id }, data: { balance: { increment } } });

const app = express().use(express.json());
app.post('/transfers', async ({ body: { amount } }, response) => {
  const to = await prisma.$transaction(async (transaction) => {
    await add(transaction, 1, -amount);
    return add(process.env.BUG ? prisma : transaction, 2, amount);
  });
  response.json(to);
});
app.listen(process.env.PORT);
