export type {
  Quarantined,
  Report,
  ViewChangeResult,
  /** @deprecated Use `ViewChangeResult`. */
  ViewChangeResult as ViewAnswer,
} from './core/events.ts';
export { compareVersions, type StoreRecord, versionOf, type Write } from './core/record.ts';
export type { Page } from './core/sorted-keys.ts';
export type { State } from './core/state.ts';
export { type CausalStoreOptions, type OpenedStore, openCausalStore } from './driver/open.ts';
export type {
  KeyVersion,
  StoreEvent,
  /** @deprecated Use `StoreResult`. */
  StoreResult as StoreAnswer,
  StoreResult,
} from './driver/results.ts';
export { CausalStore } from './driver/store.ts';
export { causalStoreLimits } from './legacy/limits.ts';
export { decodeToken } from './token.ts';
