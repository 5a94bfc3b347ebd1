import { must } from '../../../foundation/std/index.ts';
import { noOperationIndex } from '../causal/ints.ts';
import { CallReturnLinkedList } from './entries.ts';
import { VisitedSearchStates } from './memo.ts';
import type { Effect, Model } from './model.ts';
import { PendingOperationDependencies } from './needs.ts';
import type { TimedOperation } from './operation.ts';
import { PendingOperations } from './pending.ts';

export type LinearizationSearchResult = 'linearizable' | 'not-linearizable' | 'undecided';

/** One step of the search: an operation that has been appended to the order being tried. */
interface Move<State> {
  readonly operation: number;
  /**
   * For an operation without a response, the index of its group of equivalent operations; otherwise
   * `noOperationIndex`.
   */
  readonly group: number;
  /** The move was forced, so there is no alternative to try when backtracking. */
  readonly isForced: boolean;
  readonly before: State;
  readonly keyBefore: string;
}

/**
 * Looks for an order in which an atomic object could have executed the operations, each between its call and
 * its return. This is Wing and Gong's depth-first search (1993) with Lowe's memo (2017), as in Porcupine
 * (Athalye, 2017). The memo holds the configurations visited: the set of placed operations, and the state.
 * Two optimisations of our own save work without changing the result:
 *
 * - An operation that only observes is placed as soon as it fits: it could be moved there from any later
 *   place.
 * - An operation without a response is placed only if its effect is needed: never where it leaves the state
 *   as it is, right before an overwrite, or where no waiting operation could need it.
 */
export class LinearizationSearch<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #operations: readonly TimedOperation<Input, Output>[];
  readonly #effects: readonly Effect[];
  readonly #list: CallReturnLinkedList;
  readonly #pending: PendingOperations<Input, Output>;
  readonly #needs: PendingOperationDependencies<State, Input, Output>;
  readonly #memo = new VisitedSearchStates();
  readonly #moves: Move<State>[] = [];
  #state: State;
  #key: string;
  /** The next candidate: a call from the list or, when none is left, a group of pending operations. */
  #cursor = 0;
  #group = 0;
  /** The number of operations with a response that the order being tried contains. */
  #placed = 0;
  #steps = 0;
  #best: Move<State>[] = [];
  #bestPlaced = 0;
  /** How many of the current moves match the start of the longest order found so far. */
  #asBest = 0;

  constructor(model: Model<State, Input, Output>, operations: readonly TimedOperation<Input, Output>[]) {
    this.#model = model;
    this.#operations = operations;
    this.#effects = operations.map(({ input, answer }) => model.effect(input, answer));
    this.#list = new CallReturnLinkedList(operations);
    this.#pending = new PendingOperations(model, operations, (operation) => this.#list.callOf(operation));
    this.#needs = new PendingOperationDependencies(model, operations, this.#pending);
    this.#state = model.initial();
    this.#key = model.stateKey(this.#state);
    this.#settle();
  }

  /** The number of times that the model's `step` has been called so far. */
  get steps(): number {
    return this.#steps + this.#needs.steps;
  }

  /** The longest order tried so far, as indexes into the given operations. */
  get best(): readonly number[] {
    const last = this.#best.findLastIndex(({ group }) => group === noOperationIndex);
    return this.#best.slice(0, last + 1).map(({ operation }) => operation);
  }

  run(stepsMax: number): LinearizationSearchResult {
    while (!this.#list.isEmpty) {
      if (this.steps > stepsMax) return 'undecided';
      if (!this.#advance() && !this.#backtrack()) return 'not-linearizable';
    }
    return 'linearizable';
  }

  /**
   * Linearizes the next operation that leads to an unvisited search state. Returns false if there is none.
   */
  #advance(): boolean {
    for (; this.#list.isCall(this.#cursor); this.#cursor = this.#list.after(this.#cursor)) {
      if (this.#try(this.#list.operationOf(this.#cursor), noOperationIndex)) return true;
    }

    for (const group of this.#needs.groupsFor(this.#waiting())) {
      if (group < this.#group) continue;

      this.#group = group;
      const operation = this.#pending.nextOf(group);
      const isCalled = operation !== undefined && this.#list.callOf(operation) < this.#cursor;
      if (isCalled && this.#try(operation, group)) return true;
    }
    return false;
  }

  #try(operation: number, group: number): boolean {
    const { input, answer } = this.#at(operation);
    const effect = this.#effectOf(operation);
    const isRedundant =
      effect === 'overwrites' && (this.#moves.at(-1)?.group ?? noOperationIndex) !== noOperationIndex;
    // Skip redundant and read-only operations. A read-only operation that is valid in this state would
    // already have been linearized.
    if (effect === 'observes' || isRedundant) return false;

    this.#steps++;
    const state = this.#model.step(this.#state, input, answer);
    if (state === undefined) return false;

    const key = this.#model.stateKey(state);
    if (group !== noOperationIndex && key === this.#key) return false;

    const cursor = this.#cursor;
    const groupBefore = this.#group;

    this.#push(operation, group, false);
    this.#state = state;
    this.#key = key;
    this.#settle();
    if (this.#list.isEmpty || this.#memo.isNew(this.#configuration())) return true;

    this.#undo();
    this.#cursor = cursor;
    this.#group = groupBefore;
    return false;
  }

  /** The operations that may come next and whose result depends on the state. */
  #waiting(): readonly number[] {
    if (this.#pending.groupCount === 0) return [];
    const waiting: number[] = [];
    for (let entry = this.#list.first; this.#list.isCall(entry); entry = this.#list.after(entry)) {
      const operation = this.#list.operationOf(entry);
      if (this.#effectOf(operation) !== 'overwrites') waiting.push(operation);
    }
    return waiting;
  }

  /**
   * Linearizes all read-only operations that are valid in the current state. Removing their returns from the
   * list makes later calls eligible.
   */
  #settle(): void {
    let entry = this.#list.first;
    for (; this.#list.isCall(entry); entry = this.#list.after(entry)) {
      const operation = this.#list.operationOf(entry);
      if (this.#effectOf(operation) !== 'observes') continue;

      const { input, answer } = this.#at(operation);
      this.#steps++;
      if (this.#model.step(this.#state, input, answer) !== undefined)
        this.#push(operation, noOperationIndex, true);
    }

    this.#cursor = this.#list.first;
    this.#group = 0;
  }

  /**
   * Undoes the last choice and moves on to its next alternative. Returns false if there is no choice left.
   */
  #backtrack(): boolean {
    const move = this.#undo();
    if (move === undefined) return false;

    const { operation, group } = move;
    this.#cursor = this.#list.first;
    this.#group = 0;
    if (group === noOperationIndex) this.#cursor = this.#list.after(this.#list.callOf(operation));
    else {
      while (this.#list.isCall(this.#cursor)) this.#cursor = this.#list.after(this.#cursor);
      this.#group = group + 1;
    }
    return true;
  }

  #push(operation: number, group: number, isForced: boolean): void {
    this.#moves.push({ operation, group, isForced, before: this.#state, keyBefore: this.#key });
    if (group === noOperationIndex) {
      this.#list.lift(operation);
      this.#placed++;
    } else {
      this.#pending.take(group);
    }
  }

  /** Undoes the last choice and the forced moves after it. Returns undefined if there was no choice. */
  #undo(): Move<State> | undefined {
    this.#keepBest();
    for (;;) {
      const move = this.#moves.pop();
      if (move === undefined) return undefined;
      if (move.group === noOperationIndex) {
        this.#list.unlift(move.operation);
        this.#placed--;
      } else {
        this.#pending.giveBack(move.group);
      }

      this.#asBest = Math.min(this.#asBest, this.#moves.length);
      if (move.isForced) continue;

      this.#state = move.before;
      this.#key = move.keyBefore;
      return move;
    }
  }

  /** Saves the current order if it is the longest so far, copying only the moves that differ. */
  #keepBest(): void {
    if (this.#placed <= this.#bestPlaced) return;
    this.#bestPlaced = this.#placed;
    this.#best.length = this.#asBest;
    for (const move of this.#moves.slice(this.#asBest)) this.#best.push(move);
    this.#asBest = this.#moves.length;
  }

  #configuration(): string {
    return `${this.#list.front()};${this.#pending.taken()};${this.#key}`;
  }

  #effectOf(operation: number): Effect {
    return must(this.#effects[operation], 'an effect');
  }

  #at(operation: number): TimedOperation<Input, Output> {
    return must(this.#operations[operation], 'an operation');
  }
}
