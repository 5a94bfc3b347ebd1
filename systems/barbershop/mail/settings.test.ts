import { expect, it } from 'vitest';
import { readSender } from './settings.ts';

it.each([
  ['shop@example.com', ''],
  ['<shop@example.com>', ''],
  ['Café Cuts <shop@example.com>', 'Café Cuts'],
  ['"Cut, Dry & Co" <shop@example.com>', 'Cut, Dry & Co'],
])('reads the sender %s', (text, name) => {
  expect(readSender(text)).toEqual({ name, address: 'shop@example.com' });
});

it.each(['Cuts', 'Cuts shop@example.com', 'Cuts <shop@example.com', 'A <a@b.c>, B <b@b.c>'])(
  'refuses the sender %s',
  (text) => {
    expect(readSender(text)).toBeUndefined();
  },
);
