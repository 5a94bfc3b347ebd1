import { expect, it } from 'vitest';
import { guardText, unguardText } from './wire.ts';

it.each(['=A1', ' @SUM(A1)', '＝A1', '＋A1', '－A1', '＠SUM(A1)', "'＝A1"])(
  'exports %j as text, and imports it unchanged',
  (text) => {
    expect(guardText(text)).toBe(`'${text}`);
    expect(unguardText(guardText(text))).toBe(text);
  },
);
