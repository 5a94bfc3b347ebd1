import type { ReplicatedLog } from 'holdfast/replicated-log';
import type { Simulation } from 'holdfast/simulator';
import { must } from 'holdfast/std';
import { decodeListPosition } from './machine.ts';

const repeats = 5;
/** Every replica remembers the keys of at least this many latest appends. */
const rememberedAppends = 500;
const patienceMs = 10_000;

/**
 * Ends a run by repeating some earlier appends with their keys. A client's own retry comes so soon that a
 * snapshot rarely lies between the two. Returns the problem if one takes effect again.
 */
export function checkLateRepeats(
  simulation: Simulation,
  leader: ReplicatedLog,
  texts: readonly string[],
): string | undefined {
  const remembered = Math.min(texts.length, rememberedAppends);
  if (remembered === 0) return undefined;

  const positions = Array.from(
    { length: repeats },
    () => texts.length - 1 - simulation.prng.below(remembered),
  );
  let responses = 0;
  let problem: string | undefined;
  for (const position of positions) {
    const text = must(texts[position], 'an appended text');
    const onResponse: Parameters<ReplicatedLog['propose']>[1] = (response) => {
      responses++;
      const isAddedAgain = response.kind === 'applied' && decodeListPosition(response.result) !== position;
      if (isAddedAgain) problem = `Something was added twice: "${text}", by a late repeat`;
    };
    leader.propose(Buffer.from(text), onResponse, text);
  }

  const isOver = simulation.runUntil(() => responses === repeats, patienceMs);
  return isOver ? problem : 'A late repeat got no response';
}
