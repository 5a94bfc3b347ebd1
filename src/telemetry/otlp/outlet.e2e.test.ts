import { describe, expect, it } from 'vitest';
import { nodeHost } from '../../host/node/index.ts';
import { limits } from '../limits.ts';
import { Outlet, type Sent } from './outlet.ts';

const host = nodeHost({ faultsAllowed: false });

describe('an outlet', () => {
  it('holds no more than it may, drops the oldest and counts them', async () => {
    const recordsMax = limits.rowsWaitingMax * limits.recordsInRowMax;
    const sent: string[] = [];
    const outlet = new Outlet({
      ...host,
      textOf: String,
      send: async (rows): Promise<Sent> => {
        sent.push(...rows.join().split(','));
        return { outcome: 'taken' };
      },
    });
    for (let number = 0; number <= recordsMax; number++) outlet.add(String(number));
    await outlet.close(Promise.withResolvers().promise);
    expect(outlet.dropped).toBe(limits.recordsInRowMax);
    expect(sent[0]).toBe(String(limits.recordsInRowMax));
    expect(outlet.taken).toBe(sent.length);
    outlet.add('late');
    expect(sent.at(-1)).toBe(String(recordsMax));
  });

  it('sends again what may come later, as it was, and nothing that was refused', async () => {
    const asked: string[] = [];
    const keys: string[] = [];
    const answers: Sent[] = [{ outcome: 'later' }, { outcome: 'refused' }, { outcome: 'taken' }];
    const { promise: done, resolve } = Promise.withResolvers<void>();
    const outlet: Outlet<string> = new Outlet({
      ...host,
      textOf: String,
      send: async (rows, key) => {
        asked.push(rows.join());
        keys.push(key);
        if (asked.length === 1) outlet.add('b');
        if (asked.length === 2) outlet.add('c');
        if (asked.length === 3) resolve();
        return answers.shift() ?? { outcome: 'taken' };
      },
    });
    outlet.add('a');
    await done;
    expect(asked).toEqual(['a', 'a', 'b,c']);
    expect(outlet.refused).toBe(1);
    expect(keys[1]).toBe(keys[0]);
    expect(keys[2]).not.toBe(keys[0]);
  });

  it('sends rows together until a request is large', async () => {
    const sizes: number[] = [];
    const outlet = new Outlet<string>({
      ...host,
      textOf: String,
      send: async (rows) => {
        sizes.push(rows.join().length);
        return { outcome: 'taken' };
      },
    });
    const { recordsInRowMax: row, requestChars } = limits;
    const large = 'x'.repeat(requestChars / row);
    for (const record of [large, large, 'y', 'z'])
      for (let each = 0; each < row; each++) outlet.add(record);
    await outlet.close(Promise.withResolvers().promise);
    const commas = row - 1;
    expect(sizes).toEqual([requestChars + commas, requestChars + commas, 2 * (row + commas) + 1]);
  });

  it('counts what was to come again as dropped when it ends', async () => {
    const asked = Promise.withResolvers<void>();
    const outlet = new Outlet({
      ...host,
      textOf: String,
      send: async (): Promise<Sent> => {
        asked.resolve();
        return { outcome: 'later' };
      },
    });
    outlet.add('a');
    await asked.promise;
    outlet.add('b');
    await outlet.close(Promise.withResolvers().promise);
    expect(outlet.dropped).toBe(2);
  });

  it('ends when it is late, whatever its endpoint does', async () => {
    const outlet = new Outlet({
      ...host,
      textOf: String,
      send: () => Promise.withResolvers<Sent>().promise,
    });
    outlet.add('a');
    outlet.add('b');
    await outlet.close(Promise.resolve());
    expect(outlet.taken).toBe(0);
  });
});
