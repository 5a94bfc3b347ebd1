// The messages between `serve --watch` and the processes that it starts.

export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

/** What a process runs. */
export interface ServedProject {
  readonly configFile: string;
  readonly dataFolder: string;
  readonly systems: readonly string[] | undefined;
  /** The services of `serve.separate` to run instead of the main process. */
  readonly only: readonly string[];
  readonly address: ListenAddress;
}

/** `connection` comes with a socket. `stop` is a message, so that it cannot overtake a connection. */
export type ServerCommand =
  | { readonly type: 'load'; readonly project: ServedProject; readonly replacesAnother: boolean }
  | { readonly type: 'start' | 'connection' | 'stop' };

export interface ServiceSources {
  readonly service: string;
  readonly files: readonly string[];
  readonly tableTypesFile: string | undefined;
}

/** A process that cannot load or start prints why, and exits. */
export type ServerReport =
  /** The config's files count as the gateway's. The address is known once the config has loaded. */
  | {
      readonly type: 'sources';
      readonly services: readonly ServiceSources[];
      readonly address?: ListenAddress;
    }
  | { readonly type: 'loaded' | 'ready' };
