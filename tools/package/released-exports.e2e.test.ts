import { expect, it } from 'vitest';
import released from './testdata/released-exports.json' with { type: 'json' };

// The list has the values that 0.9.0 exports, which include those of all earlier releases.
it.each(Object.entries(released))('%s still exports every released value', async (entry, names) => {
  const exported = Object.keys(await import(entry));

  expect(names.filter((name) => !exported.includes(name))).toEqual([]);
});
