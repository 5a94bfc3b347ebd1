import { freePort } from 'holdfast/service/testing';

/** Returns distinct free loopback ports. */
export function freePorts(count: number): Promise<readonly number[]> {
  return Promise.all(Array.from({ length: count }, () => freePort()));
}
