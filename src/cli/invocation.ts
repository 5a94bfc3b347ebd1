import { HoldfastError } from '../foundation/std/index.ts';
import type { TerminalOutput } from './terminal/output.ts';
import type { ConfigAndDataPathOptions, ConfigAndDataPaths } from './workspace.ts';

/** One invocation of a command: its arguments, the workspace that they select, and its output streams. */
export interface CommandInvocation extends ConfigAndDataPaths {
  readonly args: readonly string[];
  readonly options: ConfigAndDataPathOptions & {
    readonly demo?: boolean | undefined;
    readonly engines?: boolean | undefined;
    readonly watch?: boolean | undefined;
    readonly inspect?: string | undefined;
    readonly lab?: boolean | undefined;
    readonly verbose?: boolean | undefined;
    readonly logRequests?: boolean | undefined;
    readonly quiet?: boolean | undefined;
    readonly showLogs?: string | undefined;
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
    readonly explore?: boolean | undefined;
    readonly replay?: string | undefined;
    readonly budget?: string | undefined;
    readonly program?: string | undefined;
    readonly migrate?: string | undefined;
    readonly schema?: string | undefined;
    readonly openapi?: string | undefined;
    readonly requests?: string | undefined;
    readonly from?: string | undefined;
    readonly accept?: string | undefined;
    readonly only?: string | undefined;
    readonly strict?: boolean | undefined;
    readonly update?: boolean | undefined;
    readonly junit?: string | undefined;
    /** True if `--postgres` is given without a URL. */
    readonly postgres?: string | true | undefined;
    readonly yes?: boolean | undefined;
    readonly withoutPostgresql?: boolean | undefined;
    readonly compose?: boolean | undefined;
    readonly warm?: boolean | undefined;
    readonly cut?: string | undefined;
    readonly reason?: string | undefined;
    readonly skipHandler?: boolean | undefined;
    readonly break?: string | undefined;
  };
  readonly folder: string;
  readonly environment: NodeJS.ProcessEnv;
  readonly out: TerminalOutput;
  readonly err: TerminalOutput;
}

/**
 * What the file of a command exports. It resolves to the exit code, which is 0 by default. The message of a
 * HoldfastError that it throws is printed, and the exit code is then 1, or 2 for a UsageError.
 */
export type CliCommandHandler = (
  invocation: CommandInvocation,
) => Promise<number | undefined> | Promise<void>;

/** The command line is invalid. */
export class UsageError extends HoldfastError {
  constructor(message: string) {
    super('invalid_argument', message);
  }
}

/** Returns the error for a command that cannot be carried out. */
export const commandError = (message: string): HoldfastError =>
  new HoldfastError('failed_precondition', message);

export const exitCodes = {
  fine: 0,
  /** The command failed. */
  failed: 1,
  /** The command line is invalid. */
  usage: 2,
  /** A second Ctrl-C, with the exit code that a shell uses. */
  interrupted: 130,
} as const;
