import { untilReal } from '../../../foundation/host/acceptance/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { calm, createSimulation, type FaultProfile } from '../../../verification/simulator/index.ts';
import type { LinkTestPeer, TestHost } from './process.ts';
import type { LinkFixture } from './stage.ts';

/** Runs all test processes inside this one, each with its own host and port. */
export function realLinkFixture(): LinkFixture {
  const hosts: TestHost[] = [];
  const processes: LinkTestPeer[] = [];
  return {
    processes,
    close: () => {
      for (const process of processes) process.close();
    },
    until: untilReal,
    pass: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
    place: (index) => {
      hosts[index] ??= nodeHost({ faultsAllowed: true });
      return { host: hosts[index], ip: '127.0.0.1' };
    },
  };
}

export function simulatedLinkFixture(profile: FaultProfile = calm, seed = 7): LinkFixture {
  const simulation = createSimulation({ seed, profile });
  return {
    processes: [],
    until: async (condition, what) => {
      if (!simulation.runUntil(condition, 600_000)) {
        throw new Error(`Ran 600 s of virtual time in vain: ${what} (seed ${seed}).`);
      }
    },
    pass: async (ms) => simulation.runFor(ms),
    place: (index) => {
      const ip = `host-${index}`;
      return { host: simulation.host(ip), ip };
    },
  };
}

export const linkFixtures: readonly (readonly [string, () => LinkFixture])[] = [
  ['on sockets', realLinkFixture],
  ['simulated', simulatedLinkFixture],
];
