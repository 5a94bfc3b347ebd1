import { expect, it } from 'vitest';
import { diskFailure } from './failure.ts';

it('distinguishes descriptor exhaustion from a full or failing disk', () => {
  const kindOf = (code: string): string => diskFailure(Object.assign(new Error(code), { code })).kind;
  expect(['EMFILE', 'ENFILE', 'ENOSPC', 'EIO'].map(kindOf)).toEqual([
    'too-many-open',
    'too-many-open',
    'full',
    'io',
  ]);
});
