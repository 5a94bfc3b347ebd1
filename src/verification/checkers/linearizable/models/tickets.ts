import type { Model } from '../model.ts';

/** The number that was assigned, or `refused`, in which case nothing has happened. */
export type TicketOutput = number | 'refused';

/** A counter that gives each request the next number, or refuses it. The input is only a label. */
export function ticketModel(first = 0): Model<number, string, TicketOutput> {
  return {
    initial: () => first,
    step(next, _, answered) {
      if (answered?.output === 'refused') return next;
      return answered === undefined || answered.output === next ? next + 1 : undefined;
    },
    effect: (_, answered) => (answered?.output === 'refused' ? 'observes' : 'changes'),
    stateKey: (next) => `${next}`,
    inputKey: () => '',
    partition: (history) => [history],
    describe: (input, answered) => (answered === undefined ? input : `${input} -> ${answered.output}`),
    describeState: (next) => `the next number is ${next}`,
  };
}
