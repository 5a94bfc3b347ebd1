import { isIP } from 'node:net';
import type { Variables } from 'holdfast/service';
import { HoldfastError, readAddress } from 'holdfast/std';
import { limits } from './limits.ts';

/** What the services read alike. All of it throws `invalid_argument` with a sentence for what is wrong. */

/** `host:port` of the gateways whose word about users is believed. */
export function gatewaysIn(variables: Variables): readonly string[] {
  const addresses = listIn(variables, 'GATEWAYS');
  if (addresses.length > limits.gatewaysMax) {
    throw new HoldfastError('invalid_argument', `GATEWAYS may have ${limits.gatewaysMax} addresses.`);
  }
  for (const address of addresses) {
    // No names: each has keys of its own, and is known by where its requests come from.
    if (isIP(readAddress(address)?.host ?? '') !== 0) continue;
    throw wrong('GATEWAYS must be addresses such as 127.0.0.1:8000 with commas between', address);
  }
  return addresses;
}

export function listIn(variables: Variables, name: string): readonly string[] {
  const text = textOf(variables, name);
  return text === undefined ? [] : text.split(',').map((each) => each.trim());
}

/** An empty variable counts as not set. */
export function textOf(variables: Variables, name: string): string | undefined {
  const text = variables[name]?.trim();
  return text === '' ? undefined : text;
}

export function wrong(rule: string, text: string): HoldfastError {
  return new HoldfastError('invalid_argument', `${rule}, not ${JSON.stringify(text.slice(0, 80))}.`);
}
