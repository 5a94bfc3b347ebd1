// Tests the barbershop guide against the repository's compose.yaml. See testing/bridge/bridge.ts for the
// prerequisites.

import { expect, it, onTestFinished } from 'vitest';
import { FakeDockerHost } from './testing/bridge/bridge.ts';
import { PersistentBashSession, readGuideShellSteps } from './testing/shell-guide.ts';

it('the barbershop guide works as written under Compose', async () => {
  const bridge = await FakeDockerHost.start();
  const terminal = new PersistentBashSession(bridge.project, bridge.env);
  onTestFinished(async () => {
    terminal.close();
    await bridge.stop();
  });
  const gateway = await bridge.published(8000);
  const [start, ...steps] = readGuideShellSteps('guides/barbershop').filter(
    ({ heading }) => heading !== 'Start with `up`',
  );

  // The other three example systems would only slow the start. The fake Docker host runs the working tree,
  // and builds no image.
  await bridge.holdfast(['render', 'compose', 'barbershop']);
  const started = await terminal.run(`${start.script.replace(' --build', '')}echo "exit code $?"`);
  expect(started).toContain('exit code 0');
  const unhealthy = async () => {
    const statuses = await bridge.compose(['ps', '--format', '{{.Status}} {{.Service}}']);
    return statuses.split('\n').filter((line) => line !== '' && !line.startsWith('healthy'));
  };
  await expect.poll(unhealthy, { timeout: 300_000, interval: 2_000 }).toEqual([]);

  for (const step of steps) {
    await terminal.follow({ ...step, script: step.script.replace('localhost:8000', gateway) });
  }

  const reads = await terminal.run('holdfast barbershop reads');
  expect(reads.match(/replica [1-9]\d* reads/g)).toHaveLength(2);
}, 600_000);
