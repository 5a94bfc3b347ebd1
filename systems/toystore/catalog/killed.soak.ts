import { it } from 'vitest';
import { killWhileSelling } from './testing/kills.ts';

const seed = Number(process.env.SEED ?? Date.now() % 1_000_000);

it('keeps stock exact when killed 300 times under concurrent purchases', { timeout: 3_600_000 }, () =>
  killWhileSelling(300, seed),
);
