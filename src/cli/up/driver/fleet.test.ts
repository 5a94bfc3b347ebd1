import { expect, it } from 'vitest';
import { ProcessFleet } from './fleet.ts';

it('waits long enough to see a process crash right after it reports that it is ready', async () => {
  let state = 'ready';
  const member = {
    get view() {
      return { state, sinceMs: performance.now() };
    },
    until: async (holds) => holds(member.view),
  };
  const fleet = new ProcessFleet([], {});
  fleet.members.push(member);
  setImmediate(() => {
    state = 'backing-off';
  });

  await fleet.settled(60_000);

  expect(state).toBe('backing-off');
});
