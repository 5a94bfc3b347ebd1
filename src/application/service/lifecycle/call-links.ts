import { callLinkPreface } from '../../../network/calls/serving/index.ts';
import { everyService } from '../access/callers.ts';
import type { LinkRpcServer } from '../links/link-endpoints.ts';
import type { PortListener } from '../port/listener.ts';
import { type CustomProtocol, customProtocol } from '../port/own-protocol.ts';
import type { ProtocolServerContext } from '../requests/serving.ts';

/**
 * Gives `server` the links that begin with the preface of calls, and the plain links too unless the service
 * uses those for a protocol of its own. Every service may connect, because each endpoint checks its caller.
 */
export function acceptCallLinks(
  server: LinkRpcServer,
  listener: PortListener,
  { host, log }: ProtocolServerContext,
): void {
  const accept = server.accept.bind(server);
  const protocolWith = (magic: Uint8Array): CustomProtocol =>
    customProtocol({ magic, callers: everyService, accept, host, log });

  server.needsPreface = listener.speaks(server.magic);
  if (!server.needsPreface) listener.speak(protocolWith(server.magic));
  if (!listener.speaks(callLinkPreface))
    listener.speak({ ...protocolWith(callLinkPreface), dropsMagic: true });
}
