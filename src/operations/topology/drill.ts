import type { CommandContext, RunningInstance } from './command-context.ts';

/**
 * A system's support for drills. The platform injects faults and measures; the system supplies clients that
 * use it meanwhile, and check its guarantees afterwards.
 */
export interface SystemDrill<Name extends string = string> {
  /** The module of the clients, loaded when a drill begins: `() => import('./load/drill.ts')`. */
  readonly clients: () => Promise<{ readonly startClients: (context: DrillContext) => Promise<Clients> }>;
  /** What the clients change for good, which is shown before a drill runs: `'A drill buys toys.'` */
  readonly notice?: string | undefined;
  /** Services that depend on their disks and clocks, which the disk-full and clock-jump drills target. */
  readonly stores?: readonly Name[] | undefined;
  /** Drills that take a whole service away for a while: `{ 'catalog-down': 'toystore-catalog' }`. */
  readonly outages?: Readonly<Record<string, Name>> | undefined;
  /**
   * For drills that interrupt a two-phase commit of the gateway: the transaction's participants in order, two
   * or more, and clients that start the transaction repeatedly.
   */
  readonly transactions?:
    | { readonly participants: readonly Name[]; readonly clients: SystemDrill['clients'] }
    | undefined;
  /** Deliberate bugs for `holdfast up --break <name>`. A service finds the name in `context.env.broken`. */
  readonly bugs?: readonly string[] | undefined;
  /**
   * Returns the leading instance, if the system has one. Drills target it first. Undefined while there is no
   * leader.
   */
  readonly leader?: ((context: CommandContext) => Promise<RunningInstance | undefined>) | undefined;
}

/** Loads the file whose default export is made with `defineScenario`: `() => import('./scenario.ts')`. */
export type ScenarioSource = () => Promise<{ readonly default: object }>;

export interface DrillContext extends CommandContext {
  /** Call this for every client operation, when it has completed or was abandoned. */
  record(operation: ClientOperation): void;
}

export interface ClientOperation {
  /** The client that issued the operation. Each client has one operation in flight at a time. */
  readonly client: string;
  /** When the first request was sent, by `performance.now()`. */
  readonly startMs: number;
  /** A short reason for the failure, or undefined on success. */
  readonly error?: string | undefined;
}

/** The running clients of a drill. */
export interface Clients {
  /** Lets the clients finish their operations in flight. It is called once, even if the drill is stopped. */
  stop(): Promise<void>;
  /**
   * Waits until the system has settled, and checks what the clients observed against its guarantees. It is
   * called after `stop`, unless the drill was stopped.
   */
  check(): Promise<readonly Check[]>;
  /**
   * Removes the data that the clients created. It is called once at the end, whatever the other steps'
   * outcome, and the drill reports its failure.
   */
  cleanUp?(): Promise<void>;
}

/** Whether one guarantee held, or why it could not be judged. A drill passes if all were judged and held. */
export type Check = Judged | NotJudged;

interface Judged {
  /** The name of the guarantee, such as `causal` or `exactly-once`. */
  readonly name: string;
  /**
   * A readable description of the violation, and the few operations that show it. Empty if the check passed.
   */
  readonly counterExample: readonly string[];
  readonly notJudged?: undefined;
}

interface NotJudged {
  readonly name: string;
  /** One sentence on why the check was not judged. */
  readonly notJudged: string;
  readonly counterExample?: undefined;
}
