import { HoldfastError, unreachable } from '../../../foundation/std/index.ts';
import { noOperationIndex } from './ints.ts';
import { limits } from './limits.ts';
import { type ColumnarOperationHistory, type Mark, OperationHistoryRecorder } from './recorder.ts';
import { CausalSession, type FinalState, type Outcome } from './session.ts';

export type CausalOperation =
  | { readonly type: 'put'; readonly key: string; readonly value: Mark; readonly outcome?: Outcome }
  | { readonly type: 'delete'; readonly key: string; readonly id?: Mark; readonly outcome?: Outcome }
  | { readonly type: 'get'; readonly key: string; readonly value: Mark }
  /** A read that found nothing, with the delete that it saw if the store reports that. */
  | { readonly type: 'absent'; readonly key: string; readonly by?: Mark };

/**
 * The operations of a key-value store's clients, for `checkCausal`. A session is one client's operations in
 * order, at any replicas; sessions may be recorded in any order. Do not record operations that definitely
 * failed, or reads without a response. An operation takes 16 bytes besides its key and value. Throws
 * `invalid_argument` for a value or delete id that is written twice, and `resource_exhausted` beyond the
 * bounds in limits.ts.
 */
export class CausalHistory {
  readonly #recorder = new OperationHistoryRecorder();
  readonly #sessions = new Map<string, CausalSession>();
  readonly #finals = new Map<string, CausalSession>();

  /** Returns the session with this name, which is created on first use. */
  session(name: string): CausalSession {
    const known = this.#sessions.get(name);
    if (known !== undefined) return known;

    if (this.#sessions.size === limits.sessionsMax) {
      throw new HoldfastError(
        'resource_exhausted',
        `A history has at most ${limits.sessionsMax} sessions.`,
      );
    }

    const session = new CausalSession(this.#recorder, this.#sessions.size);
    this.#sessions.set(name, session);
    return session;
  }

  /** Records a replica's final state, once every acknowledged write has reached every replica. */
  final(replica: string): FinalState {
    const known = this.#finals.get(replica);
    if (known !== undefined) return known;
    const final = new CausalSession(this.#recorder, noOperationIndex - this.#finals.size);
    this.#finals.set(replica, final);
    return final;
  }

  add(session: string, operation: CausalOperation): void {
    const target = this.session(session);
    switch (operation.type) {
      case 'put':
        target.put(operation.key, operation.value, operation.outcome);
        break;
      case 'delete':
        target.delete(operation.key, operation.id, operation.outcome);
        break;
      case 'get':
        target.get(operation.key, operation.value);
        break;
      case 'absent':
        target.absent(operation.key, operation.by);
        break;
      default:
        unreachable(operation);
    }
  }

  get operationCount(): number {
    return this.#recorder.count;
  }

  get sessionCount(): number {
    return this.#sessions.size;
  }

  /** For the checkers: all operations in the order they were added, and the names of sessions. */
  columns(): ColumnarOperationHistory & {
    readonly sessionNames: readonly string[];
    readonly finalNames: readonly string[];
  } {
    const sessionNames = [...this.#sessions.keys()];
    const finalNames = [...this.#finals.keys()];
    return { ...this.#recorder.columns(), sessionNames, finalNames };
  }
}
