import { CallContext, type CallResponse, fixedDiscovery, instanceAt } from 'holdfast/calls';
import type { Member } from 'holdfast/replicated-log';
import { keyHeaders, type ServiceContext } from 'holdfast/service';
import { limits } from './limits.ts';

/** The HTTP client of the other order replicas. */
export interface Peers {
  readonly ids: readonly number[];
  /** Resolves to undefined if the replica does not respond. */
  get(id: number, path: string): Promise<CallResponse | undefined>;
  close(): Promise<void>;
}

const nameOf = (id: number): string => `toystore-order-${id}`;

export function peersOf(others: readonly Member[], { callsBy, env, host }: ServiceContext): Peers {
  const instances = others.map(({ id, address }) => instanceAt(nameOf(id), `http://${address}`));
  const calls = callsBy(fixedDiscovery(Object.fromEntries(instances.map((each) => [each.id, [each]]))));

  return {
    ids: others.map(({ id }) => id),
    get(id, path) {
      const context = new CallContext({ random: host.random });
      const options = {
        path,
        headers: keyHeaders(env.clusterKey),
        timeoutMs: limits.peerTimeoutMs,
        context,
      };
      return calls.request(nameOf(id), options).catch(() => undefined);
    },
    close: () => calls.close(),
  };
}
