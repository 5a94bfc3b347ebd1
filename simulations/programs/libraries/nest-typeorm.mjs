// NestJS and TypeORM, which creates the tables at each start. The bug is a lost update: `save` after `find`.
import 'reflect-metadata';
import { Body, Controller, Get, Inject, Module, Param, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { TypeOrmModule } from '@nestjs/typeorm';
import {
  Column,
  CreateDateColumn,
  DataSource,
  Entity,
  PrimaryColumn,
  PrimaryGeneratedColumn,
} from 'typeorm';

class Account {}
class Receipt {}
class Wallet {}

class Transfers {
  constructor(source) {
    this.source = source;
  }

  async onModuleInit() {
    await this.source.query('INSERT INTO accounts VALUES (1, 1000000), (2, 0) ON CONFLICT DO NOTHING');
  }

  create({ amount }) {
    return this.source.transaction(async (entities) => {
      const lock = process.env.BUG ? undefined : { mode: 'pessimistic_write' };
      const from = await entities.findOne(Account, { where: { id: 1 }, lock });
      from.balance -= amount;
      await entities.save(from);
      await entities.increment(Account, { id: 2 }, 'balance', amount);
      return entities.save(Receipt, { amount });
    });
  }

  find({ id }) {
    return this.source.manager.findOneBy(Receipt, { id });
  }
}

// The decorators are applied as TypeScript's output does it.
PrimaryColumn('integer')(Account.prototype, 'id');
Column('integer')(Account.prototype, 'balance');
Entity('accounts')(Account);

PrimaryGeneratedColumn('uuid')(Receipt.prototype, 'id');
Column('integer')(Receipt.prototype, 'amount');
CreateDateColumn()(Receipt.prototype, 'at');
Entity('receipts')(Receipt);

function route(name, method, parameter) {
  parameter(Transfers.prototype, name, 0);
  method(Transfers.prototype, name, Object.getOwnPropertyDescriptor(Transfers.prototype, name));
}
route('create', Post(), Body());
route('find', Get(':id'), Param());
Inject(DataSource)(Transfers, undefined, 0);
Controller('transfers')(Transfers);

const source = {
  type: 'postgres',
  host: 'database.invalid',
  entities: [Account, Receipt],
  synchronize: true,
};
Module({ imports: [TypeOrmModule.forRoot(source)], controllers: [Transfers] })(Wallet);

const app = await NestFactory.create(Wallet);
await app.enableShutdownHooks().listen(3000);
