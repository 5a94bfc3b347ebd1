import { expect, it } from 'vitest';
import { minuteMs } from './periods.ts';
import { swappedStartOf } from './swap.ts';

const visit = (from, until, { cleanup = 0, employeeId = 1 } = {}) => ({
  employeeId,
  startsAtMs: from * minuteMs,
  endsAtMs: until * minuteMs,
  cleanupMs: cleanup * minuteMs,
});

it.each([
  ['neighbours of one length', visit(0, 30), visit(30, 60), {}, [30, 0]],
  ['a short visit before a long one', visit(0, 30), visit(30, 90), {}, [60, 0]],
  ['a long visit before a short one', visit(0, 60), visit(60, 90), {}, [30, 0]],
  ['neighbours with clean-up times', visit(0, 30, { cleanup: 10 }), visit(40, 60), {}, [20, 0]],
  ['neighbours with a short gap', visit(0, 30), visit(45, 105), {}, [75, 0]],
  ['visits that are far apart', visit(0, 30), visit(90, 150), {}, [90, 0]],
  [
    'visits with another between them',
    visit(0, 60),
    visit(70, 100),
    { occupied: [visit(60, 70)] },
    [70, 0],
  ],
  ['visits around a block', visit(0, 60), visit(90, 120), { blocked: [visit(60, 90)] }, [90, 0]],
  [
    'visits around a break',
    visit(0, 60),
    visit(90, 120),
    { open: [visit(0, 60), visit(90, 240)] },
    [90, 0],
  ],
  ['neighbours after closing time', visit(0, 60), visit(60, 90), { open: [] }, [30, 0]],
  ['visits of two barbers', visit(0, 30), visit(30, 90, { employeeId: 2 }), {}, [30, 0]],
])('places %s', (_, first, second, schedule, starts) => {
  const chair = { open: [visit(0, 240)], blocked: [], occupied: [], ...schedule };
  const startsMs = [swappedStartOf(first, second, chair), swappedStartOf(second, first, chair)];
  expect(startsMs.map((atMs) => atMs / minuteMs)).toEqual(starts);
});
