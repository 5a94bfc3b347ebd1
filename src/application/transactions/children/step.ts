import {
  itemAsRootPlace,
  outputsOfPart,
  type Place,
  type Schema,
} from '../../../foundation/schema/index.ts';
import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import { bookkeeping } from '../../../storage/database/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import { storedGroupOf } from '../coordinator/groups.ts';
import { randomHexId, type TransactionLog } from '../coordinator/log.ts';
import {
  markTransactionInput,
  newTransactionRecord,
  type SagaInputAndResults,
} from '../coordinator/plan.ts';
import { stepResultsOf } from '../coordinator/results.ts';
import { hasIrreversibleEffect } from '../core/child.ts';
import { type ChildSagaFamily, hasCompensatedAllChildSagas, hasRunAllChildSagas } from '../core/family.ts';
import type { TransactionRecord } from '../core/record.ts';
import { currentSagaStep, type SagaStepOutcome } from '../core/saga.ts';
import type { TransactionDefinition } from '../define.ts';
import { limits } from '../limits.ts';
import { type StoredInput, toStorableInput } from '../values.ts';
import type { ChildSagaStepConfig } from './define.ts';
import { suspendUntilChildSagasEnd } from './protocol.ts';
import { resultOfChildSaga, resultsOfAllChildSagas } from './results.ts';
import {
  childSagaIdOf,
  readChildSagaFamily,
  readChildSagas,
  rootSagaIdOf,
  splitIntoBatches,
} from './rows.ts';
import type { SagaTreeChange } from './tree-writer.ts';

interface ChildrenStepParts {
  readonly context: ServiceContext;
  readonly log: TransactionLog;
  readonly parent: TransactionRecord;
  /** The parent's definition. */
  readonly definition: TransactionDefinition | undefined;
  readonly plan: ChildSagaStepConfig;
  /** The context of the step's functions. */
  readonly given: SagaInputAndResults;
  /** Calls the step's user-supplied functions, and converts an error that they throw into a step outcome. */
  evaluate<T>(work: () => Promise<T>): Promise<T | SagaStepOutcome>;
}

const inheritsInput = ({ items, input }: ChildSagaStepConfig): boolean =>
  items === undefined && input === undefined;

/** One evaluation of a parent's step that has children. The parent holds no lease between evaluations. */
export class ChildSagaStepRunner {
  readonly #parts: ChildrenStepParts;

  constructor(parts: ChildrenStepParts) {
    this.#parts = parts;
  }

  /**
   * Returns the step's outcome, or a change to the saga tree that suspends the parent until its child sagas
   * end.
   */
  async attempt(): Promise<SagaStepOutcome | SagaTreeChange> {
    const { context, log, parent, plan } = this.#parts;
    const familyId = currentSagaStep(parent)?.familyId;
    if (familyId === undefined) return this.#addChildren(this.#newFamily());

    const family = await readChildSagaFamily(log, bookkeeping(context.database), familyId);
    const isCompensating = parent.decision === 'abort';
    const isOver = isCompensating
      ? hasCompensatedAllChildSagas(family)
      : hasRunAllChildSagas(family) && !family.isStopped;
    if (!isOver)
      return async (tree, draft) => suspendUntilChildSagasEnd(tree, draft, await tree.family(familyId));

    if (isCompensating) return { type: family.hasAbandoned ? 'abandoned' : 'done' };
    if (plan.items !== undefined) return { type: 'done', ...(await resultsOfAllChildSagas(log, family)) };

    const [last] = await readChildSagas(log, familyId, [family.total - 1]);
    return this.#addChildren(family, last);
  }

  #newFamily(): ChildSagaFamily {
    const { context, parent, plan } = this.#parts;
    return {
      id: randomHexId(context.host),
      parentId: parent.id,
      // The iterations of a loop are compensated one after the other.
      concurrency: plan.items === undefined ? 1 : (plan.concurrency ?? limits.childConcurrency),
      collectsFailures: plan.collectFailures === true,
      total: 0,
      startedCount: 0,
      committedCount: 0,
      failedCount: 0,
      active: [],
      pivotHolders: [],
      isIrreversible: hasIrreversibleEffect(parent) || parent.parent?.mustSucceed === true,
    };
  }

  /**
   * Child sagas are stored in advance in small statements, without a due time. They can start only once the
   * row of their `ChildSagaFamily` has committed, so an interrupted attempt starts none.
   */
  async #addChildren(
    family: ChildSagaFamily,
    last?: TransactionRecord,
  ): Promise<SagaStepOutcome | SagaTreeChange> {
    const { context, log, parent, plan, evaluate } = this.#parts;
    const children = await evaluate(() => this.#nextChildren(family, last));
    if (!Array.isArray(children)) return children;
    if (children.length === 0 && last !== undefined) return { type: 'done', ...resultOfChildSaga(last) };

    const firstIds: string[] = [];
    for (const portion of splitIntoBatches(children, limits.batchLengthMax)) {
      const groups = await Promise.all(portion.map((record) => storedGroupOf(plan.saga, record)));
      const rows = portion.map((record, n) => ({
        id: record.id,
        key: rootSagaIdOf(parent),
        group: groups[n] ?? '',
        record,
      }));
      await log.children.insert(bookkeeping(context.database), rows);
      firstIds.push((portion[0] as TransactionRecord).id);
    }

    return async (tree, draft) => {
      // A database failover may have lost some of the earlier inserts of child sagas.
      await tree.checkStored(firstIds);
      await suspendUntilChildSagasEnd(tree, draft, {
        ...structuredClone(family),
        total: family.total + children.length,
      });
    };
  }

  async #nextChildren(
    family: ChildSagaFamily,
    last: TransactionRecord | undefined,
  ): Promise<TransactionRecord[]> {
    const { definition, plan, given } = this.#parts;
    const parsed = outputsOfPart(definition?.schema, plan.saga.schema, given.input);

    const inputs = await this.#nextInputs(family.total, last);
    if (!Array.isArray(inputs)) throw this.#refusal(`needs a list of items, not ${typeof inputs}.`);

    const total = family.total + inputs.length;
    if (total > limits.childrenMax) {
      throw this.#refusal(
        `would run ${total} children, and may run ${limits.childrenMax}: give each more work.`,
      );
    }

    const isParsed = (input: unknown): boolean =>
      parsed.lists.get(inputs)?.has(input) || parsed.objects.has(input);
    const places = Array.from(inputs, (input) => itemAsRootPlace(inputs, input));

    const children: TransactionRecord[] = [];
    for (const input of places) {
      const schema = isParsed(input.value) ? undefined : plan.saga.schema;
      children.push(await this.#newChild(family.id, family.total + children.length, input, schema));
    }
    return children;
  }

  async #nextInputs(round: number, last: TransactionRecord | undefined): Promise<unknown> {
    const { plan, given } = this.#parts;
    if (plan.items !== undefined) return plan.items(given);
    if (last !== undefined && plan.until === undefined) return [];

    const context = { ...given, round, last: last && (await stepResultsOf(plan.saga, last)) };
    if (last !== undefined && (await plan.until?.(context))) return [];
    return [plan.input === undefined ? given.input : await plan.input(context)];
  }

  async #newChild(
    familyId: string,
    position: number,
    given: Place,
    schema: Schema | undefined,
  ): Promise<TransactionRecord> {
    const { context, parent, plan } = this.#parts;
    let input: StoredInput;
    try {
      input = await this.#storableInput(given, schema);
    } catch (error) {
      throw this.#refusal(`cannot start its child at position ${position}. ${describeError(error)}`);
    }

    const { checksCopies, startedBy, traceparent } = parent;
    const id = childSagaIdOf(familyId, position);
    const fields = { id, ...input, checksCopies, startedBy, traceparent };
    return {
      ...newTransactionRecord(plan.saga, fields, Math.floor(context.host.clock.wallMs())),
      dueMs: null,
      parent: { id: parent.id, rootId: rootSagaIdOf(parent), familyId, position },
    };
  }

  /** A child that inherits its parent's input and schema is handed nothing new, so nothing is parsed. */
  #storableInput(input: Place, schema: Schema | undefined): Promise<StoredInput> {
    const { definition, parent, plan } = this.#parts;
    if (!inheritsInput(plan)) return toStorableInput(schema, input.value, 'Its input', input);

    const isSameSchema = schema?.['~standard'] === definition?.schema?.['~standard'];
    const root = markTransactionInput(definition, parent, input.value);
    return toStorableInput(isSameSchema ? undefined : schema, input.value, 'Its input', root);
  }

  #refusal(problem: string): HoldfastError {
    const { parent } = this.#parts;
    return new HoldfastError(
      'invalid_argument',
      `The step ${currentSagaStep(parent)?.name} of ${parent.name} ${problem}`,
    );
  }
}
