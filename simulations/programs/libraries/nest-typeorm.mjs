// NestJS and TypeORM, which creates the tables at each start. The bug is a lost update: `save` after `find`.
import 'reflect-metadata';
import { Body, Controller, Delete, Get, Inject, Module, Param, Patch, Post } from '@nestjs/common';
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

  refund({ id }) {
    return this.source.transaction(async (entities) => {
      const receipt = await entities.findOne(Receipt, {
        where: { id },
        lock: { mode: 'pessimistic_write' },
      });
      if (receipt === null) return;
      await entities.increment(Account, { id: 1 }, 'balance', receipt.amount);
      await entities.decrement(Account, { id: 2 }, 'balance', receipt.amount);
      await entities.remove(receipt);
    });
  }

  async annotate({ id }, { note }) {
    await this.source.manager.update(Receipt, { id }, { note });
  }

  list() {
    return this.source.manager.find(Receipt, { order: { at: 'ASC' } });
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
Column('text', { default: '' })(Receipt.prototype, 'note');
CreateDateColumn()(Receipt.prototype, 'at');
Entity('receipts')(Receipt);

function route(name, method, ...parameters) {
  for (const [index, parameter] of parameters.entries()) parameter(Transfers.prototype, name, index);
  method(Transfers.prototype, name, Object.getOwnPropertyDescriptor(Transfers.prototype, name));
}
route('create', Post(), Body());
route('refund', Delete(':id'), Param());
route('annotate', Patch(':id'), Param(), Body());
route('list', Get());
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
