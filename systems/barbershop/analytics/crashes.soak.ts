import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { expect, it, onTestFinished } from 'vitest';
import { BarbershopUnderTest } from '../testing/barbershop.ts';
import {
  expectExactBarberMetrics,
  runWorkloadWithProcessKills,
  signUpTestAdmin,
} from './testing/crashes.ts';
import { generateSampleChats, seedChats } from './testing/seed.ts';
import { AnalyticsTestWorkload } from './testing/workload.ts';

/**
 * The PostgreSQL case needs the server that `*.postgres.test.ts` use. Set the environment variable SEED to
 * replay a workload.
 */
it.each(['SQLite', 'PostgreSQL'])(
  'all statistics are exact after kills during ETL loads on %s',
  async (engine) => {
    const seed = Number(process.env.SEED ?? Date.now() % 1_000_000);
    const place = engine === 'PostgreSQL' ? await newPostgres() : undefined;
    onTestFinished(() => place?.remove());
    const shop = await BarbershopUnderTest.start({ ETL_INTERVAL_S: '0.1', ...place?.env });
    onTestFinished(() => shop.stop(), 30_000);
    const admin = await signUpTestAdmin(shop, 'chief');
    const workload = new AnalyticsTestWorkload(`http://${shop.gateway}`, seed);
    for (let count = 0; count < 4; count++) await workload.hire();
    for (let count = 0; count < 20; count++) await workload.step();

    // A new warehouse has to backfill (600,000 messages in the SQLite case) while processes are being killed.
    await shop.halt('analytics');
    rmSync(join(shop.dataFolder, 'data/analytics-1'), { recursive: true });
    if (place === undefined) {
      const seeded = [
        ...generateSampleChats(
          1_000,
          15_000,
          workload.barbers.map(({ id }) => id),
        ),
      ];
      seedChats((shop.databaseOf('chat') as { file: string }).file, seeded);
      for (const { chat, messages } of seeded) {
        workload.facts.chats.push(chat);
        workload.facts.messages.push(...messages);
      }
    }
    await shop.resume('analytics');
    const kills = await runWorkloadWithProcessKills(shop, workload, 240, 15);
    await workload.dismiss();
    const { messages, appointments } = workload.facts;
    console.log(
      `SEED=${seed}: ${kills} kills, ${messages.length} messages, ${appointments.length} appointments`,
    );
    expect(kills).toBeGreaterThan(8);
    await expectExactBarberMetrics(shop, admin, workload);
  },
  900_000,
);
