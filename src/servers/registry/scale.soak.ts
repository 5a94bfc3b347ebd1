import { it } from 'vitest';
import { runRegistryKillTest } from './testing/survive-kills.ts';

it('a thousand instances and fifty watchers lose nothing when the registry is killed twice', async () => {
  await runRegistryKillTest({ instances: 1_000, watchers: 50, kills: 2 });
}, 90_000);
