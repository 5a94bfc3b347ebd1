export interface CommandContext {
  /** The arguments after the command's name, as typed. */
  readonly args: readonly string[];
  /** The address of a service's first instance, such as `http://127.0.0.1:8080`, preferring a running one. */
  addressOf(service: string): string;
  /** The addresses of all of a service's instances: the running ones, or else the configured ones. */
  addressesOf(service: string): readonly string[];
  /** The running instances of a service; none if the topology is not running. */
  instancesOf(service: string): readonly RunningInstance[];
  /** Base addresses of the registries; empty when the topology has none. */
  readonly registries: readonly string[];
  /** The cluster key, when one was made. A secret: never print it. */
  readonly clusterKey: string | undefined;
  /** The folder for this topology's logs, keys and data. It may not exist yet. */
  readonly dataFolder: string;
  /** Whether the topology runs now. */
  readonly running: boolean;
  /** Shows progress: a fraction from 0 to 1, and a short text. */
  progress(share: number, text: string): void;
  /** Prints a line to standard output. */
  print(line: string): void;
  /** Prints a line to standard error. */
  complain(line: string): void;
}

export interface RunningInstance {
  /** The instance's name, such as `echo-a-1`. */
  readonly name: string;
  /** The instance's base URL, such as `http://127.0.0.1:8080`. */
  readonly address: string;
}
