import { isIP } from 'node:net';
import { variable } from 'holdfast/service';
import { readAddress } from 'holdfast/std';
import { limits } from './limits.ts';

/** `GATEWAYS`. No host names: each gateway has its own keys, and is known by the source of its requests. */
export const gateways = variable.list(
  variable.custom('ip:port', (text) => (isIP(readAddress(text)?.host ?? '') === 0 ? undefined : text)),
  limits.gatewaysMax,
);
