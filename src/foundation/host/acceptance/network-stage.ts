import type { Address, Network } from '../network.ts';
import type { Stage } from './stage.ts';

export interface NetworkStage extends Stage {
  /** The networks of the server and the client, which may be the same object. */
  readonly server: Network;
  readonly client: Network;
  /** The host on which `server` listens and to which `client` connects. */
  readonly host: string;
  /** An unreachable address. */
  readonly nowhere: Address;
}
