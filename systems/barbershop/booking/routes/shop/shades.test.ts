import { colord } from 'colord';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { shadesOf } from './shades.ts';

it("gives any colour shades that are readable on the page's least favourable surfaces", () => {
  fc.assert(
    fc.property(fc.nat(0xffffff), (number) => {
      const { dark, light } = shadesOf(`#${number.toString(16).padStart(6, '0')}`);
      expect(colord(dark).contrast('#dedede')).toBeGreaterThanOrEqual(4.5);
      expect(colord(light).contrast('#45380f')).toBeGreaterThanOrEqual(4.5);
    }),
    { examples: [[0], [0xffffff], [0xffff00]] },
  );
});

it('keeps a colour that is readable already', () => {
  expect(shadesOf('#7a1f2b').dark).toBe('#7a1f2b');
});
