import type { ExpressionBuilder, Kysely } from 'kysely';
import type { AnyTables, Transaction } from '../../../storage/database/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import { type ParticipationState, react } from '../core/participation.ts';
import type { Failure } from '../core/record.ts';
import { errorText, misuse, refusalIn } from '../errors.ts';
import { limits } from '../limits.ts';
import { storable, validated } from '../values.ts';
import { type InquiryResponse, paths, post, type StepRequest, type StepResponse } from '../wire.ts';
import type { Action } from './action.ts';
import type { Locks } from './locks.ts';

/** The record of one step of one transaction. */
interface Participation
  extends Pick<StepRequest, 'coordinator' | 'log' | 'id' | 'step' | 'action' | 'input'> {
  readonly state: ParticipationState;
  /** Whether a handler has run, which is not so if the compensation or abort came first. */
  readonly wasApplied?: boolean | undefined;
  readonly result?: unknown;
  readonly failure?: Failure | undefined;
}

const late: StepResponse = {
  type: 'refused',
  failure: { code: 'aborted', message: 'The transaction has already been aborted.' },
};

/** Applies each request of a coordinator once, and queries coordinators about unresolved steps. */
export class Participant {
  readonly #context: ServiceContext;
  readonly #plain: Kysely<AnyTables>;
  readonly #actions: ReadonlyMap<string, Action>;
  readonly #locks: Locks;
  readonly #table: string;

  constructor(context: ServiceContext, actions: ReadonlyMap<string, Action>, locks: Locks, table: string) {
    this.#context = context;
    this.#plain = context.database.withoutPlugins();
    this.#actions = actions;
    this.#locks = locks;
    this.#table = table;
  }

  async handle(request: StepRequest): Promise<StepResponse> {
    const { phase, id: transactionId } = request;
    const isAction = phase === 'run' || phase === 'prepare';
    try {
      const record = await this.#locks
        .write([], (tx) => this.#apply(tx, request))
        .catch((error: unknown) => {
          const failure = isAction && request.mayRefuse ? refusalIn(error) : undefined;
          if (failure === undefined) throw error;
          // The handler's writes are rolled back. The refusal is stored, so that no duplicate succeeds later.
          return this.#locks.write([], (tx) => this.#apply(tx, request, failure));
        });
      if (record === 'late') return late;
      const { input, result, failure, wasApplied } = record;
      if (isAction && failure !== undefined) return { type: 'refused', failure };
      if (wasApplied === true && phase !== 'prepare' && phase !== 'abort') {
        await this.#actions.get(record.action)?.after?.({ input, result, transactionId, phase });
      }
      if (phase === 'commit' && this.#actions.get(record.action)?.after) await this.#locks.release(request);
      return { type: 'done', result };
    } catch (error) {
      return { type: 'failed', error: errorText(error) };
    }
  }

  /**
   * Queries coordinators about the records that are due. A prepared step follows the decision, and any other
   * record is removed once the coordinator has forgotten the transaction. Returns whether more may be due.
   */
  async inquire(): Promise<boolean> {
    const due = this.#plain.selectFrom(this.#table).select('data').where('due', '<=', this.#nowMs());
    const rows = await due.orderBy('due').limit(limits.batchLengthMax).execute();
    const records = rows.map(({ data }): Participation => JSON.parse(data));
    const groups = Map.groupBy(records, ({ coordinator, log }) => `${coordinator} ${log}`);
    const results = await Promise.allSettled(
      [...groups.values()].map((group) => this.#inquireAbout(group)),
    );
    for (const result of results) if (result.status === 'rejected') throw result.reason;
    return rows.length === limits.batchLengthMax;
  }

  async #inquireAbout(records: readonly Participation[]): Promise<void> {
    const { coordinator, log } = records[0] as Participation;
    const json = { log, ids: records.map(({ id }) => id) };
    const request = { path: paths.inquiry, json, timeoutMs: limits.inquiryMs };
    const asked = post<InquiryResponse>(this.#context, coordinator, request);
    const decisions = await asked.catch(() => undefined);
    for (const record of records) {
      const { id, step, state } = record;
      const decision = decisions === undefined ? 'undecided' : decisions[id];
      const same = (row: ExpressionBuilder<AnyTables, string>) => row.and({ id, step, state });
      if (state !== 'prepared' && decision === undefined) {
        await this.#plain.deleteFrom(this.#table).where(same).execute();
        continue;
      }
      if (state === 'prepared' && decision !== 'undecided') {
        await this.handle({ ...record, phase: decision ?? 'abort', mayRefuse: false });
      }
      await this.#plain
        .updateTable(this.#table)
        .set({ due: this.#dueMs(state) })
        .where(same)
        .execute();
    }
    await asked;
  }

  async #apply(
    tx: Transaction<AnyTables>,
    request: StepRequest,
    failure?: Failure,
  ): Promise<Participation | 'late'> {
    const { coordinator, log, id, step, phase } = request;
    const select = tx.withoutPlugins().selectFrom(this.#table).select('data');
    const row = await select.where('id', '=', id).where('step', '=', step).executeTakeFirst();
    const known: Participation | undefined = row && JSON.parse(row.data);
    const reaction = react(phase, known?.state);
    if (reaction.type === 'late') return 'late';
    if (reaction.type === 'repeat') return known as Participation;
    if (reaction.type === 'conflict')
      throw misuse(`Cannot ${phase} a step that is ${known?.state ?? 'unknown'}.`);
    const base = known ?? { coordinator, log, id, step, action: request.action };
    if (failure !== undefined) return this.#store(tx, { ...base, state: 'refused', failure });
    if (reaction.type === 'bar') return this.#store(tx, { ...base, state: reaction.state });

    const action = this.#actions.get(base.action);
    const required = phase === 'run' || phase === 'compensate' ? 'run' : 'commit';
    if (action?.[required] === undefined) {
      throw misuse(`${this.#context.name} has no action ${base.action} with a ${required} function.`);
    }
    const input = known ? known.input : storable(await validated(action.input, request.input), 'The input');
    const keys = action.keys?.(input) ?? [];
    if (phase !== 'commit' && phase !== 'abort') await this.#locks.check(tx, keys);
    if (phase === 'prepare') await this.#locks.acquire(tx, keys, request);
    const returned = await action[phase]?.({ tx, input, result: known?.result, transactionId: id });
    const isUndo = phase === 'compensate' || phase === 'abort';
    const result =
      isUndo || returned === undefined ? known?.result : storable(returned, `The result of ${step}`);
    if (phase === 'abort' || (phase === 'commit' && !action.after)) await this.#locks.release(request, tx);
    return this.#store(tx, { ...base, state: reaction.state, wasApplied: true, input, result });
  }

  async #store(tx: Transaction<AnyTables>, record: Participation): Promise<Participation> {
    const { id, step, state } = record;
    const values = { state, due: this.#dueMs(state), data: JSON.stringify(record) };
    await tx
      .withoutPlugins()
      .insertInto(this.#table)
      .values({ id, step, ...values })
      .onConflict((conflict) => conflict.columns(['id', 'step']).doUpdateSet(values))
      .execute();
    return record;
  }

  #dueMs(state: ParticipationState): number {
    return this.#nowMs() + (state === 'prepared' ? limits.inquiryMs : limits.forgetCheckMs);
  }

  #nowMs(): number {
    return Math.floor(this.#context.host.clock.wallMs());
  }
}
