import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { connectionIdleMs } from '../../foundation/tls/index.ts';
import { limits } from './limits.ts';

it('the limits listed in the reference of calls match the code', () => {
  const page = readFileSync(new URL('../../../docs/reference/calls.md', import.meta.url), 'utf8');
  const told = [...page.matchAll(/^\| `(\w+)` \| ([\d.]+) \|/gm)].map(([, name, value]) => [
    name,
    Number(value),
  ]);
  expect(told.length).toBeGreaterThan(10);
  const known = limits as Readonly<Record<string, number>>;
  expect(told).toEqual(told.map(([name]) => [name, known[name as string]]));
});

// The pure state machines import limits.ts, so it cannot import this value from a module that does I/O, and
// keeps a copy.
it('the idle timeout of connections is that of all other HTTP clients', () => {
  expect(limits.connectionIdleMs).toBe(connectionIdleMs);
});
