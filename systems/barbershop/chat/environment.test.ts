import { expect, it } from 'vitest';
import { readChatEnvironment } from './environment.ts';

it('reads the addresses of authen, the chat instances and the user cache', () => {
  const alone = {
    authen: undefined,
    userCache: [],
    address: undefined,
    addresses: [],
  };
  expect(readChatEnvironment({ CHAT_ADDRESSES: '' })).toEqual(alone);
  const userCache = ['redis://d:6379', 'rediss://u:p@e'];
  const given = { CHAT_ADDRESS: 'a:1', CHAT_ADDRESSES: 'a:1, b:2', AUTHEN_ADDRESS: 'c:3' };
  const read = { ...alone, authen: 'c:3', address: 'a:1', addresses: ['a:1', 'b:2'], userCache };
  expect(readChatEnvironment({ ...given, USER_CACHE: userCache.join() })).toEqual(read);
});

it.each([
  [{ CHAT_ADDRESS: 'here' }, /^CHAT_ADDRESS must be host:port, not "here"/],
  [{ AUTHEN_ADDRESS: 'http://a:1' }, /^AUTHEN_ADDRESS must be host:port/],
  [{ CHAT_ADDRESSES: 'a:1' }, /^CHAT_ADDRESSES must be .* with CHAT_ADDRESS beside, not "a:1"/],
  [{ CHAT_ADDRESS: 'a:1', CHAT_ADDRESSES: 'a:1,b' }, /^CHAT_ADDRESSES must be up to 64 of host:port/],
  [{ USER_CACHE: 'redis://a,http://u:secret@b' }, /^USER_CACHE must be up to 64 of redis:(?!.*secret)/],
])('the environment %j is refused in one sentence', (variables, sentence) => {
  expect(() => readChatEnvironment(variables)).toThrow(sentence);
});
