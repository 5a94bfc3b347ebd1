import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startServices } from 'holdfast/api/testing';
import { newSqlite } from 'holdfast/database/testing';
import { newPostgres } from 'holdfast/database/testing/postgres';
import * as library from 'holdfast/jobs';
import { ServiceProcess } from 'holdfast/service/testing';
import { expect, inject, it, onTestFinished } from 'vitest';
import { checkKeyedDesk, keyedDesk } from './keyed-desk.ts';

const main = path.join(import.meta.dirname, 'testing/keyed-main.ts');
const killCount = inject('isFull') ? 60 : 10;
const unitMs = 500;
const below = (count) => Math.floor(Math.random() * count);

it.each([
  ['SQLite', newSqlite],
  ['PostgreSQL', newPostgres],
])(
  'each due time has its effect once on %s, despite kill -9, changes and removals',
  async (_, newPlace) => {
    const place = await newPlace();
    const instances = [0, 1, 2].map(() => new ServiceProcess(main, { env: place.env }));
    const killAll = () => Promise.all(instances.map((each) => each.kill()));
    onTestFinished(() => killAll().then(place.remove));
    await Promise.all(instances.map((each) => each.start()));

    // Twenty customers are active at a time, and each that leaves makes room for a new one.
    const orgs = Array.from({ length: 20 }, (_, org) => org);
    const tally = { changes: 0, removals: 0 };
    let isKilling = true;
    const changeSchedules = async () => {
      for (; isKilling; await sleep(50)) {
        const index = below(orgs.length);
        const body = { org: orgs[index], removes: below(20) === 0 };
        const { status } = await instances[below(3)].ask('POST', '/change', body).catch(() => ({}));
        if (status !== 200) continue;

        tally[body.removes ? 'removals' : 'changes'] += 1;
        if (body.removes) orgs[index] += orgs.length;
      }
    };
    const killInstances = async () => {
      for (let kills = 0; kills < killCount; kills++) {
        await sleep(1_000 + below(2_000));
        const victim = instances[below(3)];
        await victim.kill().then(() => victim.start());
      }
      isKilling = false;
    };
    await Promise.all([changeSchedules(), killInstances()]);
    await killAll();

    // Every run that was stored before the last kill must still end.
    await using app = await startServices([keyedDesk(library, unitMs)], { database: async () => place });
    const database = app.database('desk');
    const left = database
      .selectFrom('holdfast_jobs')
      .select('id')
      .where('scheduled', '<', Date.now())
      .where('state', '<>', 'dead');
    await sleep(1_000);
    await expect.poll(() => left.execute(), { timeout: 120_000 }).toEqual([]);

    const effects = await checkKeyedDesk(database, unitMs);
    console.log({ ...tally, effects });
    expect(Math.min(effects, tally.changes, tally.removals)).toBeGreaterThan(0);
  },
);
