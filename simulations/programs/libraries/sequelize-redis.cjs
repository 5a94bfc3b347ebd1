// Sequelize, node-redis and Nodemailer. The bug: the balance that is written back comes from a cache.
const express = require('express');
const nodemailer = require('nodemailer');
const { createClient } = require('redis');
const { DataTypes, Sequelize } = require('sequelize');

const sequelize = new Sequelize('production', 'admin', 'any', {
  dialect: 'postgres',
  host: 'database.invalid',
});
const Account = sequelize.define('account', { balance: DataTypes.INTEGER }, { timestamps: false });
const redis = createClient({ url: process.env.REDIS_URL });
const mailer = nodemailer.createTransport({
  host: 'mail.invalid',
  requireTLS: true,
  auth: { user: 'a', pass: 'b' },
});

const app = express().use(express.json());
app.post('/transfers', async ({ body: { amount } }, response) => {
  const balance = await sequelize.transaction(async (transaction) => {
    const cached = process.env.BUG ? await redis.get('balance:1') : null;
    const from = await Account.findByPk(1, { transaction, lock: true });
    await from.update({ balance: Number(cached ?? from.balance) - amount }, { transaction });
    await Account.increment({ balance: amount }, { where: { id: 2 }, transaction });
    return from.balance;
  });

  await redis.setEx('balance:1', 60, String(balance));
  await mailer.sendMail({
    from: 'wallet@example.com',
    to: 'ada@example.com',
    text: `You sent ${amount} €.`,
  });
  response.json({ balance });
});
redis.connect().then(() => app.listen(4000));
