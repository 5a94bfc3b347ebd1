import { inProcessPeerOf } from '../../../foundation/local-sockets/index.ts';
import { clientAddressFromGateway, readAddress, unmappedAddress } from '../../../foundation/std/index.ts';
import type { EndpointRequest, ServiceContext } from '../../service/index.ts';
import type { Api } from '../contract.ts';

/** Finds the address of a request's client. Forwarding headers count only if a gateway has sent them. */
export class ClientAddresses {
  readonly close: () => void = () => {};
  #gatewayHosts: readonly string[];

  constructor({ bindings }: Api, { env, discovery }: ServiceContext) {
    const listed = (env.variables.GATEWAYS ?? '').split(',');
    this.#gatewayHosts = listed.flatMap((address) => readAddress(address.trim())?.host ?? []);

    const asksRegistry = this.#gatewayHosts.length === 0 && env.registries.length > 0;
    if (!asksRegistry || !bindings.some(({ isPublic }) => isPublic)) return;
    this.close = discovery.watch('gateway', (view) => {
      if (view.status === 'known') this.#gatewayHosts = view.instances.map(({ host }) => host);
    });
  }

  of({ socket, headers }: EndpointRequest): string | undefined {
    if (socket?.remoteAddress === undefined) return undefined;

    const peer = unmappedAddress(socket.remoteAddress);
    const isGateway = this.#gatewayHosts.includes(peer) || inProcessPeerOf(socket)?.caller === 'gateway';
    return isGateway ? (clientAddressFromGateway(headers) ?? peer) : peer;
  }
}
