import { expect, it } from 'vitest';
import { EndedSessionDisconnector } from './sessions.ts';

it('connections end with the session they were opened in', () => {
  const ended: string[] = [];
  const sessions = new EndedSessionDisconnector({ isCurrent: async () => true });
  const add = (id: number, session: number, name: string) =>
    sessions.add({ id, session }, () => ended.push(name));
  add(1, 0, 'another user');
  add(2, 0, 'old');
  add(2, 1, 'new');
  add(2, 0, 'gone by itself')();
  sessions.changed(2, 1);
  expect(ended).toEqual(['old']);
});

it('closes a connection whose session had ended before it was registered', async () => {
  const ended = Promise.withResolvers<void>();
  const sessions = new EndedSessionDisconnector({ isCurrent: async ({ session }) => session > 0 });
  sessions.add({ id: 1, session: 0 }, ended.resolve);
  await ended.promise;
});
