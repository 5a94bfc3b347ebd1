import { it } from 'vitest';
import { killWhileSelling } from './testing/kills.ts';

it('killed 4 times while many buy, loses no stock and takes none twice', { timeout: 400_000 }, () =>
  killWhileSelling(4, 1),
);
