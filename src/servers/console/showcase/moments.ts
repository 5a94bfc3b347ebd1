import type { Fault } from '../../../foundation/host/index.ts';
import type { ProcessStatusRow } from '../../../operations/control/index.ts';
import type { ExperimentMoment, ExperimentPicture } from '../../../operations/topology/index.ts';
import { consoleTopics, type Liveness, NotedStates, type StateChange } from './noted-states.ts';
import { type ProcessWithFaults, processViewOf, withLinkFault } from './process-faults.ts';
import type { PastProcessState, ReplayEntry, ReplayMoment } from './wire.ts';

export type UnillustratedEntry = Omit<ReplayEntry, 'moment'>;

export interface MomentInputs {
  /** In their order. */
  readonly entries: readonly UnillustratedEntry[];
  /** Their times count from the start of the action, so those that precede it are negative. */
  readonly changes: readonly StateChange[];
  readonly processes: readonly ProcessStatusRow[];
  boxOf(source: string): string;
  recall(moment: ExperimentMoment): ExperimentPicture;
}

/** The position of the changes that precede all entries. */
const beforeAction = -1;

/** Draws the picture before the action, at each entry that changes it, and after the action. */
export function withMoments(inputs: MomentInputs): { entries: ReplayEntry[]; moments: ReplayMoment[] } {
  const changesAt = changesByPosition(inputs);
  const states = new NotedStates();
  const moments: ReplayMoment[] = [];
  let lastJson = '';

  const advanceTo = (position: number): number => {
    const changes = changesAt.get(position) ?? [];
    for (const change of changes) states.apply(change);
    if (changes.length === 0 && position !== beforeAction) return moments.length - 1;

    const moment = draw(states.momentAmong(inputs.processes), inputs);
    const json = JSON.stringify(moment);
    if (json !== lastJson) moments.push(moment);
    lastJson = json;
    return moments.length - 1;
  };

  advanceTo(beforeAction);
  const entries = inputs.entries.map((entry, position) => ({ ...entry, moment: advanceTo(position) }));
  advanceTo(entries.length);
  return { entries, moments };
}

/**
 * A change is shown with the entry that made it. If there is none, or if its box has taken part in another
 * entry meanwhile, it is shown with the first entry after it. So the changes of a box keep their order.
 */
function changesByPosition({ entries, changes, boxOf }: MomentInputs): Map<number, StateChange[]> {
  const positionsById = new Map(entries.map(({ id }, position) => [id, position]));
  const lastPositions = new Map<string, number>();
  let next = 0;

  const positionOf = ({ source, atMs, id }: StateChange): number => {
    if (atMs < 0) return beforeAction;
    while ((entries[next]?.atMs ?? Number.POSITIVE_INFINITY) < atMs) next += 1;

    const cause = id === undefined ? undefined : positionsById.get(id);
    if (cause === undefined) return next;

    const box = boxOf(source);
    const hasActedSince = entries
      .slice(cause + 1, next)
      .some(({ from, isRoutine }) => from === box && !isRoutine);
    return hasActedSince ? next : cause;
  };

  return Map.groupBy(
    changes.toSorted((a, b) => a.atMs - b.atMs),
    (change) => {
      const position = Math.max(positionOf(change), lastPositions.get(change.source) ?? beforeAction);
      lastPositions.set(change.source, position);
      return position;
    },
  );
}

function draw(moment: ExperimentMoment, { processes, recall }: MomentInputs): ReplayMoment {
  const rows = processes.map((row): ProcessWithFaults => {
    const faults = moment.isUp(row.instance) ? moment.stateOf<Fault[]>(row.instance, 'faults') : undefined;
    return { ...row, faults: faults ?? [] };
  });
  const picture = recall(moment);

  const boxes = picture.rows.flat().map(({ name }) => name);
  const drawn = rows.filter(({ instance, service }) => boxes.includes(instance) || boxes.includes(service));
  return {
    picture: { ...picture, links: picture.links.map((link) => withLinkFault(link, rows)) },
    processes: drawn.map((row) => {
      const { instance, service, faults } = processViewOf(row, processes);
      return { instance, service, faults, state: pastStateOf(instance, moment) };
    }),
  };
}

function pastStateOf(instance: string, { stateOf }: ExperimentMoment): PastProcessState {
  const liveness = stateOf<Liveness>(instance, consoleTopics.liveness) ?? 'unknown';
  return liveness === 'up' && stateOf(instance, consoleTopics.isPaused) === true ? 'paused' : liveness;
}

/** The past of an experiment that cannot recall it: the boxes of the present, of which nothing is known. */
export function withUnknownFacts({ rows, links, caption }: ExperimentPicture): ExperimentPicture {
  const unknownFacts = (facts: object = {}): Record<string, string> =>
    Object.fromEntries(Object.keys(facts).map((label) => [label, 'unknown']));

  return {
    rows: rows.map((row) => row.map(({ name, facts }) => ({ name, facts: unknownFacts(facts) }))),
    links: links.map(({ from, to }) => ({ from, to })),
    caption,
  };
}
