import type { MessagePort } from 'node:worker_threads';
import type { RoutedRequest } from '../../../application/transactions/index.ts';

/** The gateway sets this header to its secret, a space, and a `TransactionRouting` as base64url JSON. */
export const transactionRoutingHeader = 'x-holdfast-transaction';

export interface TransactionRouting extends RoutedRequest {
  readonly errors: 'envelope' | 'detail';
}

export interface CoordinatorThreadConfig {
  readonly modules: readonly string[];
  /** The folder that the modules are relative to; by default the working folder. */
  readonly folder?: string | undefined;
  /** A secret shared with the gateway, so that no other caller can claim a user's identity. */
  readonly secret: string;
}

export interface CoordinatorThreadData extends CoordinatorThreadConfig {
  /** Leads to the gateway's message record. */
  readonly messagePort: MessagePort;
}

/** The first message of the thread. Each later one is the number of stuck transactions. */
export type CoordinatorStartupMessage =
  { readonly address: string } | { readonly error: string; readonly mayRecover?: boolean };
