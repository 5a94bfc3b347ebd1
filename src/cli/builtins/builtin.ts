import type { CliCommandHandler } from '../invocation.ts';

/** A built-in command. Each is loaded on demand, so that help loads none. */
export interface BuiltinCommand {
  readonly name: string;
  /** Arguments in commander's notation. */
  readonly args?: string;
  readonly summary: string;
  readonly group: string;
  readonly options?: readonly (readonly [flags: string, summary: string])[];
  /**
   * Set for every command that is not in `reservedSystems`: a system with the same name takes precedence over
   * it.
   */
  readonly yieldsToSystem?: boolean;
  /** Unknown options are arguments, to be passed on to another program. */
  readonly passThrough?: boolean;
  /** Examples that are shown below the command's help. */
  readonly examples: readonly (readonly [command: string, meaning: string])[];
  readonly load: () => Promise<CliCommandHandler>;
}
