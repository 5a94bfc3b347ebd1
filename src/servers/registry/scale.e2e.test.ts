import { it } from 'vitest';
import { runRegistryKillTest } from './testing/survive-kills.ts';

it('a hundred instances and ten watchers lose nothing when the registry is killed', async () => {
  await runRegistryKillTest({ instances: 100, watchers: 10, kills: 1 });
});
