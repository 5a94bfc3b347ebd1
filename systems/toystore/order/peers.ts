import { CallContext, type CallResponse, type Discovery, fixedDiscovery, instanceAt } from 'holdfast/calls';
import { keyHeaders, type ServiceContext } from 'holdfast/service';
import { limits } from './limits.ts';
import type { OrderLog } from './order-replica.ts';

/** The HTTP client of the other order replicas. */
export interface Peers {
  readonly ids: readonly number[];
  /** Resolves to undefined if the replica does not respond. */
  get(id: number, path: string): Promise<CallResponse | undefined>;
  close(): Promise<void>;
}

const nameOf = (id: number): string => `toystore-order-${id}`;

/** The peers are the log's current members, which may differ from the configured ones. */
export function peersOf(log: OrderLog, { callsBy, env, host }: ServiceContext): Peers {
  const addresses = new Map<string, string>();
  const discovery: Discovery = {
    watch: (name, listener) =>
      fixedDiscovery({ [name]: [instanceAt(name, `http://${addresses.get(name)}`)] }).watch(name, listener),
  };
  const calls = callsBy(discovery);

  return {
    get ids() {
      const { id: ownId, members } = log.status();
      return members.map(({ id }) => id).filter((id) => id !== ownId);
    },
    async get(id, path) {
      const member = log.status().members.find((each) => each.id === id);
      if (member === undefined) return undefined;
      addresses.set(nameOf(id), member.address);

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
