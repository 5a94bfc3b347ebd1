import { once } from 'node:events';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { expectLabRegistrationsApart } from './testing/lab-acceptance.ts';
import { testWithProcesses } from './testing/process-stage.ts';

const patience = { timeout: 60_000, interval: 20 };

describe('a registry process', { concurrent: true }, () => {
  it(
    'restores its classic registrations after SIGKILL and a restart',
    testWithProcesses(async (stage) => {
      const env = { AUTH: 'lab', HOLDFAST_DATA: join(stage.folder, 'data') };
      const before = stage.spawn(env);
      const { host, port } = await stage.registered(before, 'chatService');
      await before.kill();
      const after = stage.spawn(env);
      await vi.waitFor(
        async () => expect(await after.listed('chat')).toMatchObject([{ id: `chat@${host}`, port }]),
        patience,
      );
    }),
  );

  it(
    'keeps the registrations of a lab apart',
    testWithProcesses((stage) =>
      expectLabRegistrationsApart(stage, { HOLDFAST_DATA: join(stage.folder, 'data') }),
    ),
  );

  it(
    'refuses to start in lab mode on a public address, with a one-line error',
    testWithProcesses(async (stage) => {
      const registry = stage.spawn({ AUTH: 'lab', HOST: '0.0.0.0' });
      const [code] = await once(registry.child, 'exit');
      expect(code).toBe(1);
      expect(registry.output).toMatch(
        /ERROR .*AUTH=lab is for this machine alone, and HOST=0\.0\.0\.0 lets others in/,
      );
      expect(registry.output.trim().split('\n')).toHaveLength(1);
    }),
  );
});
