import type { Fault } from '../../foundation/host/index.ts';
import type { RunningInstance } from './command-context.ts';

/** How a system presents itself on the console's front page. It is the default export of its `showcase`. */
export interface Showcase {
  readonly introduction: ShowcaseIntroduction;
  /** Is called for each page that opens the experiment. It must not change anything yet. */
  createExperiment(context: ExperimentContext): Experiment;
  /** Further experiments on the same system, by the last part of their address. */
  readonly lessons?: Readonly<Record<string, ShowcaseLesson>> | undefined;
  readonly demo?: ShowcaseDemo | undefined;
}

export interface ShowcaseLesson extends Pick<Showcase, 'createExperiment'> {
  readonly question: string;
  readonly description: string;
}

/** The only part of a showcase that is shown without the console's token. */
export interface ShowcaseIntroduction {
  readonly title: string;
  readonly description: string;
  /** The question that the experiment answers. */
  readonly question: string;
  /** A path at the gateway. */
  readonly page: { readonly label: string; readonly path: string };
  /**
   * Pages of Holdfast's manual by their labels: `{ Guide: 'guides/echo.md' }`. The files to which the manual
   * links are below `project/`.
   */
  readonly manual: Readonly<Record<string, string>>;
}

export interface ShowcaseContext {
  /** The address of a service's first ready instance, or else of its first one. */
  addressOf(service: string): string;
  /** The key for internal endpoints. It is a secret: never show it. */
  readonly clusterKey: string;
  /** The folder of the topology's logs and data. */
  readonly dataFolder: string;
  /** Send these with a request that a page repeats by itself, so that the console does not list it. */
  readonly pollingHeaders?: Readonly<Record<string, string>> | undefined;
}

/** The ways into a system's demo data. */
export interface ShowcaseDemo {
  /** Resolves to undefined if the system is not a demo. */
  view(context: ShowcaseContext): Promise<DemoView | undefined>;
  /** Resolves to a URL that signs the visitor in, given a key of `entrances`. */
  enter(entrance: string, context: ShowcaseContext): Promise<string>;
  /** What each start prints instead if the topology has no console. */
  terminalLines(context: ShowcaseContext): Promise<readonly string[]>;
}

export interface DemoView {
  readonly description: string;
  /** The label of each button, by its key. */
  readonly entrances: Readonly<Record<string, string>>;
  /** The newest mail comes first. */
  readonly inbox: readonly DemoMail[];
}

export interface DemoMail {
  readonly id: string;
  readonly to: string;
  readonly subject: string;
  readonly sentAtMs: number;
  readonly text: string;
}

export interface Experiment {
  readonly steps: readonly (CheckedExperimentStep | ExperimentStep)[];
  /** The buttons of free play, by the heading of their group. */
  readonly controls: Readonly<Record<string, readonly ExperimentAction[]>>;
  /** Reads the running processes. It is called about twice a second while the page is open. */
  observe(): Promise<ExperimentPicture>;
  /** Draws a moment of a replay. Without it, a replay shows who was up, and all facts as unknown. */
  recall?(moment: ExperimentMoment): ExperimentPicture;
  /** Returns what each client knows now, as JSON by its box. A moment has it under the topic `client`. */
  clientStates?(): Readonly<Record<string, unknown>>;
  /** The labels of calls that are beside the point, such as `POST /rpc/mode`. A replay hides them. */
  readonly routineCalls?: readonly string[] | undefined;
  /** The source that the page shows after the steps. */
  readonly code?: ExperimentCode | undefined;
  /** Is called by "Heal everything", to end what the picture shows as broken and is no `Fault`. */
  heal?(): Promise<void>;
  /** Removes what the experiment has created, once its page is gone. */
  close?(): Promise<void>;
}

/** What the processes and clients of an experiment had noted by some moment. */
export interface ExperimentMoment {
  /** Whether an instance, or any instance of a service, was known to run. */
  isUp(name: string): boolean;
  /**
   * Returns what an instance or a client had noted last on a topic, or undefined if that is unknown. For a
   * service, it is the newest note of any instance.
   */
  stateOf<State>(name: string, topic: string): State | undefined;
}

export interface ExperimentAction {
  readonly label: string;
  /** Resolves to a sentence on what was observed. The message of an error is shown in its place. */
  run(): Promise<string>;
}

/** A step whose expectation is checked. Only such a step can turn green. */
export interface CheckedExperimentStep {
  readonly label: string;
  readonly expectation: string;
  /** Checks where the step starts, and changes nothing. The step does not run if there is a blocker. */
  findBlocker?(): Promise<StepBlocker | undefined>;
  run(): Promise<StepObservation>;
  /** Words of the sentence that makes the step's point. A replay marks the first row that has them. */
  readonly keyRow?: string | undefined;
}

/** What keeps a step from showing what it is meant to: a missing cause, or a setting. */
export interface StepBlocker {
  /** What is in the way, in a sentence or two. */
  readonly text: string;
  /** The number of the step that changes this, counted from 1. */
  readonly pressFirst?: number | undefined;
}

export interface StepObservation {
  /** What was observed, in a sentence or two. */
  readonly text: string;
  readonly isAsExpected: boolean;
}

export interface ExperimentCode {
  /** The one to three files that hold the idea. */
  readonly files: readonly SourceFile[];
  readonly change: SourceChange;
}

export interface SourceFile {
  /** The URL of a file, or the path of one of Holdfast's own, such as `src/storage/cache/core/lru.ts`. */
  readonly file: URL | string;
  /** What to look for in it. */
  readonly summary: string;
  /** Text on the line to point out. In the file of the change, that line is pointed out instead. */
  readonly marked?: string | undefined;
}

/** A change for the reader to try. */
export interface SourceChange {
  /** One of `files`. */
  readonly file: URL | string;
  /** Text that occurs once in that file, within one line. */
  readonly from: string;
  readonly to: string;
  /** The service to restart. */
  readonly restart: string;
  /** What then goes wrong. */
  readonly effect: string;
  /** Whether wrong data remains after the change is undone. */
  readonly damagesData?: boolean | undefined;
}

/** A step that only reports what it saw. */
export interface ExperimentStep extends ExperimentAction, Pick<CheckedExperimentStep, 'findBlocker'> {
  readonly expectation: string;
}

export interface ExperimentPicture {
  /** Rows of boxes, from top to bottom. */
  readonly rows: readonly (readonly PictureBox[])[];
  readonly links: readonly PictureLink[];
  /** How to read the picture. */
  readonly caption: string;
  /** Lines below the picture, by their heading. */
  readonly lists?: Readonly<Record<string, readonly string[]>> | undefined;
  /** Like `lists`, but closed until the reader opens them. */
  readonly details?: Readonly<Record<string, readonly string[]>> | undefined;
}

export interface PictureBox {
  /** If an instance or a service has this name, the box also shows its state and its faults. */
  readonly name: string;
  /** A role that sets the box apart, such as `leader`. */
  readonly badge?: string | undefined;
  /** Values by their label. A list is drawn as a row of cells. */
  readonly facts?: Readonly<Record<string, string | number | readonly string[]>> | undefined;
  /** The positions of the cells to point out, by the label of their fact. */
  readonly marks?: Readonly<Record<string, readonly number[]>> | undefined;
  /** The end of a replica's log, oldest first. */
  readonly log?: readonly PictureLogSlot[] | undefined;
}

export interface PictureLogSlot {
  readonly index: number;
  /** Undefined if the replica has no entry at this index. */
  readonly entry?:
    | { readonly term: number; readonly label: string; readonly isCommitted: boolean }
    | undefined;
}

export interface PictureLink {
  readonly from: string;
  readonly to: string;
  /** A word for the fault on this link, such as `cut`. By default it is read from the processes. */
  readonly fault?: string | undefined;
}

export interface ExperimentRequest {
  readonly method?: string | undefined;
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** It is sent as JSON. */
  readonly body?: unknown;
  /** The box that sends it in a replay. The default is `You`. */
  readonly from?: string | undefined;
  /** What the sender does, with `{to}` for the receiver. The default names the method and the path. */
  readonly says?: string | undefined;
  /** Set for a request that only prepares a step. A replay folds it, and all messages until its response. */
  readonly isRoutine?: boolean | undefined;
  /** Explains a response in a replay, after "responds 503 to Ada". */
  readonly explain?: ((status: number) => string | undefined) | undefined;
}

export interface ExperimentResponse<Body> {
  readonly status: number;
  readonly headers: Headers;
  /** Empty if the response is not JSON. */
  readonly body: Partial<Body>;
  readonly tookMs: number;
}

export interface MetricReading {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** What an experiment can do. It holds a drill while its page is open and something is broken. */
export interface ExperimentContext extends ShowcaseContext {
  /** Is aborted when the page is gone. */
  readonly signal: AbortSignal;
  /** The faults that the experiment has imposed and that still hold, by instance. */
  readonly faults: Readonly<Record<string, readonly Fault[]>>;
  /** What has been noted until now. */
  readonly present: ExperimentMoment;

  /** All instances of a service, including those that are down. */
  instancesOf(service: string): readonly RunningInstance[];
  /** Sends a request as any client would, and shows it as curl. Rejects if no response arrives. */
  send<Body>(request: ExperimentRequest): Promise<ExperimentResponse<Body>>;
  /** Adds to the replay what a client's box does apart from `send`: `note('Lee', 'receives message 4')`. */
  note(box: string, text: string): void;

  /** Reads a status route with the cluster key, without showing it. Resolves to undefined on a failure. */
  read<Body>(instance: RunningInstance, path: string): Promise<Body | undefined>;
  /** Reads one metric, by its name in `/metrics`. The list is empty on a failure. */
  readMetric(instance: RunningInstance, name: string): Promise<readonly MetricReading[]>;
  /** Reads the last lines that a service's instances have logged, oldest first. */
  readLog(service: string): Promise<readonly string[]>;
  /**
   * Resolves to the first truthy result of `find`. It rejects, and names `what`, after `waitMaxMs` (a minute
   * by default) or when another button is pressed.
   */
  waitFor<Found>(
    what: string,
    find: () => Promise<Found | false | undefined>,
    waitMaxMs?: number,
  ): Promise<Found>;

  /** Acts on an instance or a service. Unlike `holdfast kill`, `kill` keeps it down. */
  act(action: 'kill' | 'stop' | 'start' | 'pause' | 'resume', name: string): Promise<void>;
  /** Replaces the experiment's faults. */
  impose(faults: Readonly<Record<string, readonly Fault[]>>): Promise<void>;
}
