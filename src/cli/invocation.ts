import type { Output } from './terminal/output.ts';
import type { WorkspaceOptions } from './workspace.ts';

/** One invocation of a command: its arguments and its output streams. */
export interface Invocation {
  readonly args: readonly string[];
  readonly options: WorkspaceOptions & {
    readonly demo?: boolean | undefined;
    readonly engines?: boolean | undefined;
    readonly watch?: boolean | undefined;
    readonly inspect?: string | undefined;
    readonly verbose?: boolean | undefined;
    readonly check?: boolean | undefined;
    readonly example?: string | undefined;
    readonly internal?: boolean | undefined;
    readonly json?: boolean | undefined;
    readonly follow?: boolean | undefined;
    readonly lines?: string | undefined;
    readonly method?: string | undefined;
    readonly file?: string | undefined;
    readonly out?: string | undefined;
    readonly hosts?: string | undefined;
    readonly days?: string | undefined;
    readonly name?: string | undefined;
    readonly image?: string | undefined;
    readonly tls?: string | undefined;
    readonly issuer?: string | undefined;
    readonly prometheus?: string | undefined;
    readonly ingress?: string | undefined;
    readonly route?: string | undefined;
    readonly host?: string | undefined;
    readonly proxies?: string | undefined;
    readonly scenario?: string | undefined;
    readonly seed?: string | undefined;
    readonly seeds?: string | undefined;
    readonly workers?: string | undefined;
    readonly generated?: boolean | undefined;
    /** True if `--postgres` is given without a URL. */
    readonly postgres?: string | true | undefined;
    readonly yes?: boolean | undefined;
    readonly compose?: boolean | undefined;
    readonly warm?: boolean | undefined;
    readonly cut?: string | undefined;
    readonly reason?: string | undefined;
    readonly skipHandler?: boolean | undefined;
    readonly break?: string | undefined;
  };
  readonly folder: string;
  readonly environment: NodeJS.ProcessEnv;
  readonly out: Output;
  readonly err: Output;
}

/** What the file of a command exports. Resolves to the exit code. A HoldfastError is printed, and exits 1. */
export type RunCommand = (invocation: Invocation) => Promise<number>;

export const exitCodes = {
  fine: 0,
  /** The command failed. */
  failed: 1,
  /** The command line is invalid. */
  usage: 2,
  /** A second Ctrl-C, with the exit code that a shell uses. */
  interrupted: 130,
} as const;
