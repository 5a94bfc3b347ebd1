import { it } from 'vitest';
import { killWhileSelling } from './testing/kills.ts';

it('keeps stock exact when killed 4 times under concurrent purchases', { timeout: 400_000 }, () =>
  killWhileSelling(4, 1),
);
