import { checkLinearizable, type Model, type TimedOperation } from 'holdfast/checkers';

/** The appended text, or undefined for a read of the length. */
export type ReplicatedListOperationInput = string | undefined;

/** The sequential model of the list: an append returns its index, and a read returns the length. */
const listModel: Model<number, ReplicatedListOperationInput, number> = {
  initial: () => 0,
  step(length, input, answered) {
    if (answered !== undefined && answered.output !== length) return undefined;
    return input === undefined ? length : length + 1;
  },
  effect: (input) => (input === undefined ? 'observes' : 'changes'),
  stateKey: (length) => `${length}`,
  inputKey: (input) => (input === undefined ? 'look' : 'add'),
  partition: (history) => [history],
  describe: (input, answered) =>
    `${input === undefined ? 'look' : `add ${input}`} -> ${answered?.output ?? '?'}`,
  describeState: (length) => `there are ${length}`,
};

/** Records the clients' operations, and checks that their results are linearizable against a single list. */
export class ReplicatedListHistory {
  readonly #operations: TimedOperation<ReplicatedListOperationInput, number>[] = [];
  readonly #added = new Map<string, number>();

  record(operation: TimedOperation<ReplicatedListOperationInput, number>): void {
    this.#operations.push(operation);
    const { input, answer } = operation;
    if (input !== undefined && answer !== undefined) this.#added.set(input, answer.output);
  }

  /** Returns the problem with the replicas' final lists, or undefined if there is none. */
  broken(lists: readonly (readonly string[])[]): string | undefined {
    if (lists.some((list) => new Set(list).size < list.length)) return 'Something was added twice';

    const [texts = []] = lists;
    for (const [text, place] of this.#added) {
      if (texts[place] !== text)
        return `"${text}" was acknowledged at ${place}, where "${texts[place]}" is`;
    }
    const verdict = checkLinearizable(listModel, this.#operations);
    if (verdict.type === 'linearizable') return undefined;
    if (verdict.type === 'undecided') return `Undecided: the checker gave up after ${verdict.steps} steps`;
    return `Not linearizable:\n${verdict.counterExample.lines.join('\n')}`;
  }
}
