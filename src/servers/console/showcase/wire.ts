import type { ProcessStatusRow } from '../../../operations/control/index.ts';
import type { ExperimentPicture, ShowcaseIntroduction } from '../../../operations/topology/index.ts';

/** The protocol between the console and its front page. */

/** The only data that is served without the token. */
export interface FrontPageOverview {
  /** `live` allows experiments and demos. The others say why there is only the introduction. */
  readonly access: 'live' | 'token-needed' | 'deployed';
  readonly gatewayUrl: string | null;
  readonly systems: readonly SystemOverview[];
}

export interface SystemOverview extends ShowcaseIntroduction {
  readonly name: string;
  /** Whether each instance is ready. A service without any listed instance counts as one that is not. */
  readonly readiness: readonly boolean[];
  readonly hasDemo: boolean;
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
  readonly state: 'running' | 'done' | 'failed';
  readonly text: string;
}

export interface ActionView {
  readonly id: string;
  readonly label: string;
  readonly expectation?: string | undefined;
  readonly outcome?: ActionOutcome | undefined;
}

/** The whole state of an experiment's page, which is sent whenever it changes. */
export interface ExperimentFrame {
  readonly sessionId: string;
  readonly steps: readonly ActionView[];
  readonly controls: Readonly<Record<string, readonly ActionView[]>>;
  readonly heal: ActionView;
  readonly lastActionId: string | undefined;
  readonly picture: ExperimentPicture;
  readonly processes: readonly Pick<ProcessStatusRow, 'instance' | 'state' | 'pid'>[];
  /** The newest comes first. */
  readonly exchanges: readonly Exchange[];
}
