import { bookkeeping } from '../../../storage/database/index.ts';
import { RowBatcher } from '../../background/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import type { TransactionLog } from '../coordinator/log.ts';
import type { TransactionRecord } from '../core/record.ts';
import { advanceChildSagas } from './protocol.ts';
import { rootSagaIdOf } from './rows.ts';
import { type ChangedTransactionRecord, SagaTree } from './tree.ts';

/**
 * Changes a saga together with its ancestors and descendants. It runs again if the database transaction is
 * retried.
 */
export type SagaTreeChange = (tree: SagaTree, draft: TransactionRecord) => Promise<void>;

interface TreeRequest {
  readonly id: string;
  readonly known: TransactionRecord;
  readonly change: SagaTreeChange;
  /** What the saga's latest attempt threw, for the log. */
  readonly thrown: unknown;
}

interface TreeWriterParts {
  readonly context: ServiceContext;
  readonly log: TransactionLog;
  /**
   * Takes the leases of as many of these due sagas as the coordinator has capacity for, and returns the sagas
   * that it claimed.
   */
  claimAll(drafts: readonly TransactionRecord[], nowMs: number): readonly TransactionRecord[];
  stored(record: TransactionRecord, before: TransactionRecord, thrown: unknown): void;
  run(record: TransactionRecord): void;
}

/** Applies the changes to each tree of sagas in batches, and continues the sagas that become due. */
export class SagaTreeWriter {
  readonly #parts: TreeWriterParts;
  /**
   * The queue of pending changes for each tree of sagas, by the id of its root. An entry exists only while
   * the tree has unsaved changes.
   */
  readonly #queues = new Map<string, { readonly batcher: RowBatcher<TreeRequest>; length: number }>();

  constructor(parts: TreeWriterParts) {
    this.#parts = parts;
  }

  /**
   * Applies `change` under the saga's current lease. The change is discarded if the lease has been lost by
   * the time it runs.
   */
  async change(known: TransactionRecord, change: SagaTreeChange, thrown?: unknown): Promise<void> {
    const rootId = rootSagaIdOf(known);
    const queue = this.#queues.get(rootId) ?? {
      batcher: new RowBatcher<TreeRequest>(this.#parts.context.host.clock, (batch) =>
        this.#write(rootId, batch),
      ),
      length: 0,
    };
    this.#queues.set(rootId, queue);

    queue.length += 1;
    try {
      await queue.batcher.add({ id: `${known.id} ${known.epoch}`, known, change, thrown });
    } finally {
      queue.length -= 1;
      if (queue.length === 0) this.#queues.delete(rootId);
    }
  }

  async #write(rootId: string, requests: readonly TreeRequest[]): Promise<ReadonlySet<string>> {
    const { context, log, claimAll, stored, run } = this.#parts;
    const transaction = context.database.transaction().setIsolationLevel('read committed');

    const { changed, claimed } = await transaction.execute(async (tx) => {
      const tree = await SagaTree.lock(log, bookkeeping(tx), rootId, () => context.host.clock.wallMs());
      await applyAll(tree, requests);

      const changed: ChangedTransactionRecord[] = [...tree.records.values()];
      const due = changed
        .map(({ draft }) => draft)
        .filter(({ dueMs, isLeased }) => !isLeased && dueMs === tree.nowMs);
      const claimed = claimAll(due, tree.nowMs);
      await tree.write();
      return { changed, claimed };
    });

    const thrownBy = new Map(requests.map(({ known, thrown }) => [known.id, thrown]));
    for (const { draft, before } of changed) stored(draft, before, thrownBy.get(draft.id));
    for (const record of claimed) if (record.isLeased) run(record);
    return new Set(requests.map(({ id }) => id));
  }
}

async function applyAll(tree: SagaTree, requests: readonly TreeRequest[]): Promise<void> {
  const drafts = await tree.load(requests.map(({ known }) => known.id));

  for (const [index, { known, change }] of requests.entries()) {
    const draft = drafts[index] as TransactionRecord;
    // A lower version means that a failover has rolled the log back.
    const isOwned = draft.isLeased && draft.epoch === known.epoch && draft.version > known.version;
    if (isOwned) await change(tree, draft);
  }

  for (const family of tree.families.values()) await advanceChildSagas(tree, family);
}
