import { checkLinearizable } from '../../linearizable/check.ts';
import type { Model } from '../../linearizable/model.ts';
import type { TimedOperation } from '../../linearizable/operation.ts';
import type { LogHistory } from '../history.ts';

type LogInput = { readonly append: string } | { readonly read: number } | 'how many there are';
type Output = number | string | null;

/**
 * The reference definition of a valid history. The replicas must be identical and consecutively numbered. The
 * history must be linearizable for a log whose only valid appends lead to the replicas' final contents, and
 * that has reached them by the end.
 */
export function isValidLogHistory({ appends, reads, finals }: LogHistory, firstNumber = 0): boolean {
  const [first, ...others] = finals.map(({ entries }) => JSON.stringify(entries));
  const log = finals[0]?.entries ?? [];
  if (others.some((each) => each !== first) || log.some(({ number }, index) => number !== index))
    return false;
  const operations: TimedOperation<LogInput, Output>[] = [
    ...appends.map((each) => ({ ...each, input: { append: each.input } })),
    ...reads.map((each) => ({ ...each, input: { read: each.input } })),
  ];
  const endMs = Math.max(0, ...operations.map(({ callMs, answer }) => answer?.returnMs ?? callMs)) + 1;
  const end = { client: 'end', callMs: endMs, input: 'how many there are' as const };
  operations.push({ ...end, answer: { returnMs: endMs, output: log.length } });
  return checkLinearizable(modelOf(log, firstNumber), operations).type === 'linearizable';
}

/** Returns a model whose state is the number of entries. */
function modelOf(
  log: LogHistory['finals'][number]['entries'],
  initial: number,
): Model<number, LogInput, Output> {
  return {
    initial: () => initial,
    step(count, input, answered) {
      if (input === 'how many there are') return count === answered?.output ? count : undefined;
      if ('read' in input) {
        const found = input.read < count ? (log[input.read]?.content ?? null) : null;
        return answered === undefined || answered.output === found ? count : undefined;
      }
      if (answered?.output === 'failed') return count;
      const isNext = log[count]?.content === input.append;
      return isNext && (answered === undefined || answered.output === count) ? count + 1 : undefined;
    },
    effect: () => 'changes',
    stateKey: String,
    inputKey: (input) => JSON.stringify(input),
    partition: (history) => [history],
    describe: (input) => JSON.stringify(input),
    describeState: (count) => `there are ${count}`,
  };
}
