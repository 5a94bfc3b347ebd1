/**
 * What the registry's client reports to its observer. `registry` is an address such as
 * `http://127.0.0.1:8500`.
 */
export type RegistryEvent = AnnouncerReport | ViewReport;

/** @internal Each report is sent once per change of status, not once per attempt. */
export type AnnouncerReport =
  | {
      readonly type: 'registered';
      readonly registry: string;
      readonly service: string;
      readonly id: string;
      /**
       * True if the instance had been registered with this registry before, and lost contact with it in
       * between.
       */
      readonly again: boolean;
    }
  /** The instance is not registered at present. The client keeps trying. */
  | {
      readonly type: 'announce-failed';
      readonly registry: string;
      readonly service: string;
      readonly id: string;
      readonly why: string;
    }
  /** The registry has another cluster key. `why` gives the remedy. The client retries occasionally. */
  | { readonly type: 'key-refused'; readonly registry: string; readonly why: string }
  /** Another process has registered under the same instance id, or an operator removed this instance. */
  | {
      readonly type: 'superseded';
      readonly registry: string;
      readonly service: string;
      readonly id: string;
      readonly why: string;
    }
  | {
      readonly type: 'withdrawn';
      readonly registry: string;
      readonly service: string;
      readonly id: string;
      /** False if the registry did not respond in time. The lease then expires by itself. */
      readonly confirmed: boolean;
    };

/** @internal */
export type ViewReport =
  | { readonly type: 'watch-opened'; readonly registry: string; readonly service: string }
  /** The last known list stays in use. */
  | {
      readonly type: 'watch-lost';
      readonly registry: string;
      readonly service: string;
      readonly why: string;
    };
