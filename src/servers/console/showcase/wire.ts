import type { ProcessStatusRow } from '../../../operations/control/index.ts';
import type {
  ExperimentPicture,
  ShowcaseIntroduction,
  SourceChange,
} from '../../../operations/topology/index.ts';

/** The protocol between the console and its front page. */

/** The only data that is served without the token. */
export interface FrontPageOverview {
  /** `live` allows experiments and demos. The others say why there is only the introduction. */
  readonly access: 'live' | 'token-needed' | 'deployed';
  readonly gatewayUrl: string | null;
  /** Only its name is sent, because the command that started Holdfast may contain a path. */
  readonly packageManager: 'npm' | 'pnpm';
  readonly systems: readonly SystemOverview[];
}

export interface SystemOverview extends ShowcaseIntroduction {
  readonly name: string;
  /** Whether each instance is ready. A service without any listed instance counts as one that is not. */
  readonly readiness: readonly boolean[];
  readonly hasDemo: boolean;
  readonly lessons: readonly LessonOverview[];
  /** Set if the showcase cannot be loaded. Its introduction is then empty. */
  readonly problem?: string | undefined;
}

export interface LessonOverview {
  readonly name: string;
  readonly question: string;
  readonly description: string;
}

/** A request of an experiment. `status` is null if no response arrived. */
export interface Exchange {
  readonly id: number;
  readonly curl: string;
  readonly status: number | null;
  readonly response: string;
  readonly tookMs: number;
}

export interface ActionOutcome {
  /** A step that is `blocked` has not run. */
  readonly state: 'running' | 'done' | 'failed' | 'blocked';
  readonly text: string;
  /** True only if the step's expectation was checked and held. */
  readonly isConfirmed?: boolean | undefined;
  /** The number of the step that a blocked one waits for, counted from 1. */
  readonly pressFirst?: number | undefined;
  /** The processes that were down and the faults that were in force, apart from those that a step intends. */
  readonly obstacles?: readonly string[] | undefined;
}

export interface ActionView {
  readonly id: string;
  readonly label: string;
  readonly expectation?: string | undefined;
  readonly outcome?: ActionOutcome | undefined;
  /** How often the action has been started. `outcome` belongs to the last of those runs. */
  readonly runCount: number;
  /** Changes whenever the action's replay does. Undefined before the action has run. */
  readonly replayRevision?: number | undefined;
}

export interface ProcessView extends Pick<ProcessStatusRow, 'instance' | 'service' | 'state' | 'pid'> {
  /** The faults that the process itself reports, each as a phrase: `is cut off from kvs-3`. */
  readonly faults: readonly string[];
}

/** A message, or something that one process did by itself. */
export interface ReplayEntry {
  /** Set if a change of state can name the entry as its cause. */
  readonly id?: string | undefined;
  /** Since the action began. */
  readonly atMs: number;
  /** The names of boxes. An entry that is no message has no `to`. */
  readonly from: string;
  readonly to?: string | undefined;
  readonly label: string;
  readonly sentence: string;
  /** `lost` was sent and never received. `unknown` means that the receiver's record has a gap. */
  readonly fate: 'received' | 'in-flight' | 'lost' | 'unknown' | 'local';
  readonly isRoutine: boolean;
  /** Set for the entry that makes the step's point. */
  readonly isKey?: boolean | undefined;
  /** The position in `moments` of the state that the entry leaves. */
  readonly moment: number;
}

/** The record shows whether a process ran, but not whether it was ready. */
export type PastProcessState = 'up' | 'down' | 'paused' | 'unknown';

export interface PictureProcess
  extends Omit<ProcessView, 'state' | 'pid'>,
    Partial<Pick<ProcessView, 'pid'>> {
  readonly state: ProcessView['state'] | PastProcessState;
}

/** The picture at one point of a replay, drawn from what the processes had noted until then. */
export interface ReplayMoment {
  readonly picture: ExperimentPicture;
  readonly processes: readonly PictureProcess[];
}

/** The real messages of one action, in the order in which they were sent. */
export interface Replay {
  /** The boxes of the picture, in its order. */
  readonly lanes: readonly string[];
  readonly entries: readonly ReplayEntry[];
  /** The first is from before the action, and the last from its end. Each differs from the one before it. */
  readonly moments: readonly ReplayMoment[];
  /** A sentence for each period in which messages may be missing. */
  readonly gaps: readonly string[];
  /** The number of messages from or to a process that the picture does not have. */
  readonly outsideCount: number;
}

export interface SourceFileView {
  readonly path: string;
  readonly summary: string;
  readonly marked?: string | undefined;
  readonly text: string;
}

export interface CodeView {
  readonly files: readonly SourceFileView[];
  readonly change: Omit<SourceChange, 'file'> & { readonly path: string };
}

/** The whole state of an experiment's page, which is sent whenever it changes. */
export interface ExperimentFrame {
  readonly sessionId: string;
  readonly steps: readonly ActionView[];
  readonly controls: Readonly<Record<string, readonly ActionView[]>>;
  readonly heal: ActionView;
  readonly lastActionId: string | undefined;
  readonly picture: ExperimentPicture;
  readonly processes: readonly ProcessView[];
  readonly hasCode: boolean;
  /** Set while the experiment cannot draw its picture. */
  readonly problem?: string | undefined;
  /** An operator's drill that runs now, such as `kill of echo`. "Heal everything" would end it. */
  readonly runningDrill?: string | undefined;
  /** The newest comes first. */
  readonly exchanges: readonly Exchange[];
}
