import type { Model } from '../model.ts';

/** The number that was assigned, or `refused`, in which case nothing has happened. */
export type TicketOutput = number | 'refused';

/** A counter that gives each request the next number, or refuses it. The input is only a label. */
export function ticketModel(first = 0): Model<number, string, TicketOutput> {
  return {
    initial: () => first,
    step(next, _, known) {
      if (known?.output === 'refused') return next;
      return known === undefined || known.output === next ? next + 1 : undefined;
    },
    effect: (_, known) => (known?.output === 'refused' ? 'observes' : 'changes'),
    stateKey: (next) => `${next}`,
    inputKey: () => '',
    partition: (history) => [history],
    describe: (input, known) => (known === undefined ? input : `${input} -> ${known.output}`),
    describeState: (next) => `the next number is ${next}`,
  };
}
