import { expect, vi } from 'vitest';
import { RegistryChurnFixture } from './population.ts';
import { RegistryProcess } from './registry-process.ts';

export interface RegistryKillTestOptions {
  readonly instances: number;
  readonly watchers: number;
  readonly kills: number;
}

/**
 * Registers, changes and removes instances while the registry runs and while it is killed. Whenever it runs,
 * every watcher must converge. Meanwhile none may miss an instance, regress, or show a duplicate.
 */
export async function runRegistryKillTest({
  instances,
  watchers,
  kills,
}: RegistryKillTestOptions): Promise<void> {
  const registry = await RegistryProcess.start();
  const population = new RegistryChurnFixture(registry.address);
  const exact = async (): Promise<void> => {
    await vi.waitFor(() => expect(population.wrongWatchers).toBe(0), {
      timeout: 60_000,
      interval: 50,
    });
    expect(population.faults).toEqual([]);
  };
  try {
    await population.addListed(instances);
    population.watch(watchers);
    await exact();
    const some = Math.ceil(instances / 40);
    for (let kill = 0; kill < kills; kill++) {
      // Some instances go through a whole lifecycle, from registration to deregistration, and others are
      // about to deregister.
      for (let step = 0; step < 4; step++) {
        population.advance(0, some);
        if (step === 0) population.advance(some, 2 * some);
        await exact();
      }
      await registry.kill();
      // While the registry is down, some instances change, some deregister and some are new.
      population.advance(0, 3 * some);
      population.add(some);
      await registry.startAgain();
      population.advance(3 * some, 5 * some);
      await exact();
      // Departed instances return and all others change, so that all are ready at the next kill.
      population.advanceToReady();
      await exact();
    }
  } finally {
    await population.close();
    await registry.kill();
  }
}
