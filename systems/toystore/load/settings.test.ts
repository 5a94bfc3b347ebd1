import { describe, expect, it } from 'vitest';
import { loadTestCliOptions, parseLoadTestSettings } from './settings.ts';

it('defaults to five clients and five order probabilities, with and without the cache', () => {
  expect(parseLoadTestSettings({})).toMatchObject({
    chances: [0, 0.2, 0.4, 0.6, 0.8],
    clients: 5,
    requests: 1_000,
    caches: ['on', 'off'],
    frontEnd: undefined,
  });
});

it('accepts every option that the help lists', () => {
  const { frontEnd } = parseLoadTestSettings({
    host: 'shop.example',
    port: '80',
    prob: '0.5',
    requests: '10',
  });
  expect(frontEnd).toBe('http://shop.example:80');
  expect(parseLoadTestSettings({ host: '::1' }).frontEnd).toBe('http://[::1]:8100');
  const given = {
    seconds: '9',
    clients: '7',
    rate: '50',
    kill: '5',
    cache: 'off',
    others: true,
    out: 'x',
  } as const;
  expect(parseLoadTestSettings({ ...given, prob: '0.5, 1' })).toEqual({
    chances: [0.5, 1],
    clients: 7,
    requests: undefined,
    seconds: 9,
    rate: 50,
    killEveryS: 5,
    frontEnd: undefined,
    caches: ['off'],
    isShared: true,
    folder: 'x',
  });
  const known = loadTestCliOptions.map(([flags]) => flags.slice(2).split(' ', 1)[0]);
  expect(known.toSorted()).toEqual([...Object.keys(given), 'prob', 'requests', 'host', 'port'].toSorted());
});

describe('invalid load settings', () => {
  it.each([
    [{ prob: '1.5' }, '--prob must be a number from 0 to 1, or several with commas, not "1.5".'],
    [{ prob: '0.5,' }, '--prob must be a number from 0 to 1, or several with commas, not "0.5,".'],
    [{ clients: '0' }, '--clients must be a whole number from 1 to 1,000, not "0".'],
    [{ clients: '2.5' }, '--clients must be a whole number from 1 to 1,000, not "2.5".'],
    [{ requests: '' }, '--requests must be a whole number from 1 to 1,000,000, not "".'],
    [{ requests: '5', seconds: '5' }, '--requests and --seconds both say when to end: leave one out.'],
    [{ requests: '1000000' }, 'That is more than 5,000,000 lookups: request fewer.'],
    [{ rate: 'fast' }, '--rate must be a number from 0.1 to 100,000, not "fast".'],
    [{ kill: '0.1' }, '--kill must be a number from 1 to 600, not "0.1".'],
    [{ cache: 'maybe' }, '--cache must be on, off, or on,off, not "maybe".'],
    [{ port: '70000' }, '--port must be a whole number from 1 to 65,535, not "70000".'],
    [{ host: 'a b' }, '--host must be a host name or an address, not "a b".'],
    [
      { host: 'shop', kill: '5' },
      '--cache and --kill are for the toy store of holdfast up: leave out --host and --port.',
    ],
  ])('invalid settings are rejected: %j', (given, message) => {
    expect(() => parseLoadTestSettings(given)).toThrow(message);
  });
});
