import type { Connection, ConnectionHandlers, Host } from 'holdfast/host';
import type { Simulation } from 'holdfast/simulator';
import {
  encodeFrame,
  type PutOutcome,
  parsePosition,
  type RegistrationResponse,
  type RegistryStore,
  type WatchFrame,
} from '../../../src/network/registry/index.ts';
import {
  type RegistryRequestDatagram,
  type RegistryResponseDatagram,
  simulatedRegistryPort,
} from './transport.ts';

/** Serves a store as the registry process does, over a simulated network instead of HTTP. */
export function serveSimulatedRegistry(
  simulation: Simulation,
  host: Host,
  name: string,
  store: RegistryStore,
  onWatcher: (watcher: string) => void,
): void {
  simulation.onMessage(name, (message, from) => {
    const { kind, call, request } = message as RegistryRequestDatagram;
    const reply = (answer: RegistrationResponse): void => {
      const datagram: RegistryResponseDatagram = { call, answer };
      simulation.send(name, from, datagram);
    };
    if (kind === 'put') {
      const { leaseMs = 6_000, ...rest } = request;
      store.put({ ...rest, leaseMs }, (outcome) => reply(answerOf(outcome)));
    } else {
      store.remove(request, () => reply({ result: 'removed' }));
    }
  });
  host.network.listen(
    { host: '0.0.0.0', port: simulatedRegistryPort },
    (connection) => stream(connection, store, onWatcher),
    () => {},
  );
}

function answerOf(outcome: PutOutcome): RegistrationResponse {
  if (outcome.result === 'listed') return { result: 'listed', leaseMs: outcome.leaseMs };
  return { result: 'fenced', why: outcome.result };
}

/** Serves one watcher, which sends `<service> <position>\n` and then receives server-sent events. */
function stream(
  connection: Connection,
  store: RegistryStore,
  onWatcher: (watcher: string) => void,
): ConnectionHandlers {
  let request = '';
  let unwatch: (() => void) | undefined;
  return {
    received: (bytes) => {
      request += Buffer.from(bytes).toString();
      if (!request.endsWith('\n') || unwatch !== undefined) return;
      const [service, resume = ''] = request.trim().split(' ');
      onWatcher(connection.remote.host);
      const send = (frame: WatchFrame): void => {
        // Like the real registry, disconnect a watcher that falls too far behind.
        if (!connection.write(Buffer.from(encodeFrame(frame)))) connection.destroy();
      };
      const from = parsePosition(resume);
      unwatch = store.watch({ service, from }, send, () => connection.destroy());
    },
    ended: () => connection.destroy(),
    closed: () => unwatch?.(),
  };
}
