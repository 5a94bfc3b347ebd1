/**
 * What a participant does with a request, given its record of the same transaction and step. The new state is
 * stored in the same database transaction as the effect, so requests may be repeated and reordered at will.
 */
export type ParticipantPhase = 'run' | 'compensate' | 'prepare' | 'commit' | 'abort';

export type ParticipationState = 'done' | 'refused' | 'compensated' | 'prepared' | 'committed' | 'aborted';

export type ParticipantAction =
  /** Runs the handler of the phase and stores the state. */
  | { readonly type: 'apply'; readonly state: ParticipationState }
  /**
   * Stores the state without running a handler. The action's request has not arrived yet, and must not run if
   * it arrives later.
   */
  | { readonly type: 'bar'; readonly state: ParticipationState }
  /** Repeats the response that the stored record implies. */
  | { readonly type: 'repeat' }
  | { readonly type: 'late' }
  /** The request contradicts the stored state, which is possible only if a database has lost data. */
  | { readonly type: 'conflict' };

const apply = (state: ParticipationState): ParticipantAction => ({ type: 'apply', state });
const repeat: ParticipantAction = { type: 'repeat' };
const late: ParticipantAction = { type: 'late' };

const reactions: Record<
  ParticipantPhase,
  Partial<Record<ParticipationState | 'none', ParticipantAction>>
> = {
  run: { none: apply('done'), done: repeat, refused: repeat, compensated: late },
  compensate: {
    none: { type: 'bar', state: 'compensated' },
    done: apply('compensated'),
    refused: repeat,
    compensated: repeat,
  },
  prepare: { none: apply('prepared'), prepared: repeat, committed: repeat, refused: repeat, aborted: late },
  commit: { prepared: apply('committed'), committed: repeat },
  abort: {
    none: { type: 'bar', state: 'aborted' },
    prepared: apply('aborted'),
    refused: repeat,
    aborted: repeat,
  },
};

export const participantActionFor = (
  phase: ParticipantPhase,
  state: ParticipationState | undefined,
): ParticipantAction => reactions[phase][state ?? 'none'] ?? { type: 'conflict' };
