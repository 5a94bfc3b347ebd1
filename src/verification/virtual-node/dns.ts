import dns from 'node:dns';
import type { MonkeyPatchSet } from './patch.ts';

const loopback = '127.0.0.1';

/** The DNS queries that the simulation answers. Nodemailer makes them before it connects. */
export const simulatedDnsMethods: readonly string[] = ['resolve4', 'resolve6'];

/** Resolves every host name to the loopback address. */
export function virtualizeDns(patches: MonkeyPatchSet): void {
  const found = { address: loopback, family: 4 };
  patches.replace(dns.promises, 'lookup', () => async (_host, options) => (options?.all ? [found] : found));
  patches.replace(dns, 'lookup', () => (_host, ...rest) => {
    const callback = rest.pop();
    queueMicrotask(() => (rest[0]?.all ? callback(null, [found]) : callback(null, loopback, 4)));
  });

  for (const query of simulatedDnsMethods) {
    const answer = async (host: string, options?: { ttl?: boolean }): Promise<unknown[]> => {
      if (query === 'resolve4') return [options?.ttl ? { address: loopback, ttl: 60 } : loopback];
      throw Object.assign(new Error(`queryAaaa ENODATA ${host}`), { code: dns.NODATA, hostname: host });
    };

    for (const target of [dns.promises, dns.promises.Resolver.prototype])
      patches.replace(target, query, () => answer);
    for (const target of [dns, dns.Resolver.prototype]) {
      patches.replace(target, query, () => (host, ...rest) => {
        const callback = rest.pop();
        answer(host, rest[0]).then((addresses) => callback(null, addresses), callback);
      });
    }
  }
}
