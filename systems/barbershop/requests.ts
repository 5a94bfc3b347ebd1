import type { Socket } from 'node:net';
import { limits } from './limits.ts';

/** Parses an id from a path or a query. Returns undefined if it is invalid. */
export function idIn(text: string): number | undefined {
  const id = Number(text);
  return /^[1-9]\d{0,9}$/.test(text) && id <= limits.idMax ? id : undefined;
}

/** Of a parameter that is given twice the first counts. */
export const firstOf = (given: string | readonly string[] | undefined): string => [given].flat()[0] ?? '';

/** Returns this instance's own address, so that a gateway's clients see which instance responded. */
export function placeOf({ localAddress = '', localPort }: Socket): string {
  const host = localAddress.replace(/^::ffff:/, '');
  return `${host.includes(':') ? `[${host}]` : host}:${localPort}`;
}
