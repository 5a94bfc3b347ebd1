import { inject, it } from 'vitest';
import { runCatalogKillTest } from './testing/kills.ts';

const kills = inject('isFull') ? 300 : 40;

const seed = Number(process.env.SEED ?? Date.now() % 1_000_000);

it(`keeps stock exact when killed ${kills} times under concurrent purchases`, { timeout: 3_600_000 }, () =>
  runCatalogKillTest(kills, seed),
);
