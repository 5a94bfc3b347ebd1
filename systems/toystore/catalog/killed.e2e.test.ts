import { it } from 'vitest';
import { runCatalogKillTest } from './testing/kills.ts';

it('keeps stock exact when killed 4 times under concurrent purchases', { timeout: 400_000 }, () =>
  runCatalogKillTest(4, 1),
);
