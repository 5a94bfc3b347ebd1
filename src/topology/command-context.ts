export interface CommandContext {
  /** The arguments after the command's name, as typed. */
  readonly args: readonly string[];
  /** The address of a service's first instance, such as `http://127.0.0.1:8080`, preferring a running one. */
  addressOf(service: string): string;
  /** Where all its instances are: those that run, or those that would. */
  addressesOf(service: string): readonly string[];
  /** Those of a service that run; none when the topology does not. */
  instancesOf(service: string): readonly RunningInstance[];
  /** Base addresses of the registries; empty when the topology has none. */
  readonly registries: readonly string[];
  /** The cluster key, when one was made. A secret: never print it. */
  readonly clusterKey: string | undefined;
  /** Where logs, keys and data of this topology are; it may not be there yet. */
  readonly dataFolder: string;
  /** Whether the topology runs now. */
  readonly running: boolean;
  /** Shows how far it is: a share from 0 to 1, and a few words. */
  progress(share: number, text: string): void;
  /** A line to standard output. */
  print(line: string): void;
  /** A line to standard error. */
  complain(line: string): void;
}

export interface RunningInstance {
  /** `echo-a-1` */
  readonly name: string;
  /** `http://127.0.0.1:8080` */
  readonly address: string;
}
