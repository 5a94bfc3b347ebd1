import { type Colord, colord, extend } from 'colord';
import a11y from 'colord/plugins/a11y';
import type { ShopFace } from '../contracts/face.ts';

extend([a11y]);

/** WCAG asks for 4.5. These leave room for the page's tinted surfaces, which are neither white nor black. */
const contrastOnWhiteMin = 6.5;
const contrastOnBlackMin = 10;

/** Returns the nearest shades of a colour that are readable on light and on dark backgrounds. */
export function shadesOf(chosen: string): Omit<NonNullable<ShopFace['colour']>, 'text'> {
  let dark: Colord = colord(chosen);
  while (dark.contrast('#fff') < contrastOnWhiteMin) dark = dark.darken(0.01);

  let light: Colord = colord(chosen);
  while (light.contrast('#000') < contrastOnBlackMin) light = light.lighten(0.01);

  return { chosen, dark: dark.toHex(), light: light.toHex() };
}

/** One of black and white has a contrast of at least 4.5 on any colour. */
export function textColourOn(background: string): string {
  const colour = colord(background);
  return colour.contrast('#fff') >= colour.contrast('#000') ? '#ffffff' : '#000000';
}
