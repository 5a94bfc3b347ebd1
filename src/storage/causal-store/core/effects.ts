import type { SnapshotStreamHeader } from '../messages.ts';
import type { SnapshotSource } from './events.ts';
import type { Report } from './reports.ts';
import type { CausalStoreResult, ViewChangeResult } from './results.ts';

export type ReplicaEffect =
  /** Appends to the journal, in order. Each append must be reported durable, or the process must end. */
  | { readonly type: 'append'; readonly bytes: Uint8Array }
  | { readonly type: 'respond'; readonly id: unknown; readonly result: CausalStoreResult }
  | { readonly type: 'respond-to-view-change'; readonly id: unknown; readonly result: ViewChangeResult }
  | { readonly type: 'send'; readonly to: string; readonly kind: number; readonly payload: Uint8Array }
  | {
      readonly type: 'send-snapshot';
      readonly to: string;
      readonly head: SnapshotStreamHeader;
      readonly scan: SnapshotSource;
    }
  | { readonly type: 'disconnect'; readonly peer: string }
  | { readonly type: 'report'; readonly report: Report };

/** Collects the effects of the current event, which the driver then carries out in order. */
export class Effects {
  #pending: ReplicaEffect[] = [];

  push(effect: ReplicaEffect): void {
    this.#pending.push(effect);
  }

  respond(id: unknown, result: CausalStoreResult): void {
    this.push({ type: 'respond', id, result });
  }

  send(to: string, kind: number, payload: Uint8Array): void {
    this.push({ type: 'send', to, kind, payload });
  }

  report(report: Report): void {
    this.push({ type: 'report', report });
  }

  /** Handles malformed data from a peer: nothing more is accepted from this connection. */
  rejectPeer(peer: string, what: string): void {
    this.report({ type: 'peer-garbage', peer, what });
    this.push({ type: 'disconnect', peer });
  }

  take(): readonly ReplicaEffect[] {
    const effects = this.#pending;
    this.#pending = [];
    return effects;
  }
}
