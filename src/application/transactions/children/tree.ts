import type { TransactionLog } from '../coordinator/log.ts';
import {
  idInListSql,
  type TransactionLogQueryExecutor,
  type TransactionRecordTable,
} from '../coordinator/table.ts';
import type { ChildSagaFamily } from '../core/family.ts';
import {
  draftNextTransactionVersion,
  type TransactionRecord,
  type TransactionState,
} from '../core/record.ts';
import { limits } from '../limits.ts';
import { childSagaIdOf, missingRowError, readChildSagaFamily, splitIntoBatches } from './rows.ts';

export interface ChangedTransactionRecord {
  readonly before: TransactionRecord;
  readonly draft: TransactionRecord;
}

export interface ChildSagaSlot {
  readonly family: ChildSagaFamily;
  readonly position: number;
}

/**
 * A saga and its descendants, within one database transaction. Rows are locked and read when they are first
 * needed, changed in memory, and written together. The root's row is locked first, so two coordinators never
 * change one tree at the same time.
 */
export class SagaTree {
  readonly nowMs: number;
  readonly records = new Map<string, ChangedTransactionRecord>();
  readonly families = new Map<string, ChildSagaFamily>();
  /** Whether the root was cancelled or aborted, which its descendants may not know yet. */
  readonly isCompensating: boolean;
  readonly #log: TransactionLog;
  readonly #tx: TransactionLogQueryExecutor;
  readonly #rootId: string;

  static async lock(
    log: TransactionLog,
    tx: TransactionLogQueryExecutor,
    rootId: string,
    wallMs: () => number,
  ): Promise<SagaTree> {
    const text = `SELECT state FROM ${log.roots.name} WHERE id = ? ${forUpdate(log)}`;
    const [root] = await log.roots.query<{ state: TransactionState }>(tx, text, [rootId]);
    if (root === undefined) throw missingRowError(`the transaction ${rootId}`);
    return new SagaTree(log, tx, { id: rootId, state: root.state }, Math.floor(wallMs()));
  }

  private constructor(
    log: TransactionLog,
    tx: TransactionLogQueryExecutor,
    root: { readonly id: string; readonly state: TransactionState },
    nowMs: number,
  ) {
    this.nowMs = nowMs;
    this.isCompensating = root.state === 'compensating';
    this.#log = log;
    this.#tx = tx;
    this.#rootId = root.id;
  }

  async family(id: string): Promise<ChildSagaFamily> {
    const family = this.families.get(id) ?? (await readChildSagaFamily(this.#log, this.#tx, id));
    this.families.set(id, family);
    return family;
  }

  async parentOf({ parentId }: ChildSagaFamily): Promise<TransactionRecord> {
    const [parent] = await this.load([parentId]);
    return parent as TransactionRecord;
  }

  /** Returns the slot of a child within its siblings, followed by those of its ancestors. */
  async slotsOf(child: TransactionRecord): Promise<ChildSagaSlot[]> {
    const link = child.parent;
    if (link === undefined) return [];

    const family = await this.family(link.familyId);
    const above = link.id === this.#rootId ? [] : await this.slotsOf(await this.parentOf(family));
    return [{ family, position: link.position }, ...above];
  }

  childrenAt(family: ChildSagaFamily, positions: readonly number[]): Promise<TransactionRecord[]> {
    return this.load(positions.map((position) => childSagaIdOf(family.id, position)));
  }

  /** Returns mutable copies (drafts) of these records, in that order. */
  async load(ids: readonly string[]): Promise<TransactionRecord[]> {
    const { roots, children } = this.#log;
    const unread = ids.filter((id) => !this.records.has(id));

    for (const [table, own] of Map.groupBy(unread, (id) => (id === this.#rootId ? roots : children))) {
      const condition = `${idInListSql(own)} ORDER BY id ${forUpdate(this.#log)}`;
      for (const before of await table.select(this.#tx, condition, own)) {
        this.records.set(before.id, { before, draft: draftNextTransactionVersion(before, this.nowMs) });
      }
    }

    return ids.map((id) => {
      const record = this.records.get(id);
      if (record === undefined) throw missingRowError(`the transaction ${id}`);
      return record.draft;
    });
  }

  /** Throws unless all these children are stored. */
  async checkStored(ids: readonly string[]): Promise<void> {
    if (ids.length === 0) return;

    const { children } = this.#log;
    const rows = await children.query(
      this.#tx,
      `SELECT 1 FROM ${children.name} WHERE ${idInListSql(ids)}`,
      ids,
    );
    if (rows.length < ids.length) throw missingRowError('a child saga');
  }

  async write(): Promise<void> {
    const log = this.#log;
    const drafts = Array.from(this.records.values(), ({ draft }) => draft);
    for (const [table, own] of Map.groupBy(drafts, (draft): TransactionRecordTable => log.tableOf(draft))) {
      for (const portion of splitIntoBatches(own, limits.batchLengthMax))
        await table.update(this.#tx, portion);
    }

    const upsert = `INSERT INTO ${log.familiesTable} (id, key, data) VALUES (?, ?, ?)
      ON CONFLICT (id) DO UPDATE SET data = excluded.data`;
    for (const family of this.families.values()) {
      await log.children.query(this.#tx, upsert, [family.id, this.#rootId, JSON.stringify(family)]);
    }
  }
}

const forUpdate = ({ isSqlite }: TransactionLog): string => (isSqlite ? '' : 'FOR UPDATE');
