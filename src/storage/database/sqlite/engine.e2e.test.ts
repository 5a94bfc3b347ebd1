import { expect, it } from 'vitest';
import { idleAcceptance } from '../testing/acceptance.ts';
import { add, openNotes, removing, textsIn } from '../testing/open.ts';
import { newSqlite } from '../testing/place.ts';

idleAcceptance('SQLite', newSqlite);

it('a write gives up on a lock that stays held', async () => {
  const { place } = await removing(newSqlite());
  const [holder, other] = [await openNotes(place), await openNotes(place)];
  await holder.exclusively(async (tx) => {
    const busy = setInterval(() => textsIn(tx), 100);
    const writes = [add(holder, 'a'), add(other, 'b')];
    await Promise.all(writes.map((write) => expect(write).rejects.toMatchObject({ code: 'unavailable' })));
    clearInterval(busy);
  });
  await add(holder, 'c');
  expect(await textsIn(other)).toEqual(['c']);
});
