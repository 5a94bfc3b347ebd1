import { expect, it } from 'vitest';
import { describeFaultLocation } from './location.ts';

const read = (more) => ({ label: 'after reading a', tables: ['a'], service: 'app', callCount: 1, ...more });

it('names the last known line of the same work if a query has none', () => {
  const struck = read();
  const points = [
    read({ site: 'a.js:1' }),
    read({ site: 'a.js:2' }),
    read({ site: 'job.js:1', job: 'mail' }),
    struck,
    read({ site: 'a.js:3' }),
  ];

  expect(describeFaultLocation({ struck, points })).toBe('after reading `a` (later than a.js:2)');
  expect(describeFaultLocation({ struck, points: points.slice(2) })).toBe('after reading `a`');
});
