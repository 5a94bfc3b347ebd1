import type { ClientOperation } from '../../../operations/topology/index.ts';

/**
 * The protocol between `holdfast drill --compose` and its clients, which run in a container because the host
 * may be unable to reach the stack's containers. It is one JSON object per line, on the container's standard
 * streams.
 */

/** If this variable is set to `drillProtocolVersion`, `holdfast drill` serves the protocol. */
export const drillClientsEnvVariable = 'HOLDFAST_DRILL_CLIENTS';
export const drillProtocolVersion = '1';

/**
 * The prefix of each protocol line that the container prints, which distinguishes it from the clients' own
 * output.
 */
export const drillProtocolLinePrefix = 'holdfast-drill ';

export type DrillClientsRpcRequest =
  | { readonly method: 'ping' | 'stop' | 'check' | 'cleanUp' }
  | { readonly method: 'leader'; readonly system: string }
  | {
      readonly method: 'start';
      readonly system: string;
      /** The services that the stack has. */
      readonly services: readonly string[];
      /** The URL of each service's database, for a scenario. */
      readonly databases: Readonly<Record<string, string>>;
    };

export type DrillClientsRpcMessage =
  | { readonly id: number; readonly result?: unknown; readonly error?: string }
  /** The two processes share no clock, so `startMs` counts from when the message is sent. */
  | { readonly operation: ClientOperation };
