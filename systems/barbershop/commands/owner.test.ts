import { expect, it, vi } from 'vitest';
import { ownerCommand } from './owner.ts';

it.each(['--data ../shop', '--data=../shop', 'olga --data ../shop', '--config other.ts'])(
  'says where the option in "owner %s" belongs',
  async (line) => {
    const complain = vi.fn();
    expect(await ownerCommand.run({ args: line.split(' '), complain })).toBe(2);
    expect(complain).toHaveBeenCalledWith(expect.stringContaining('Options go first'));
  },
);
