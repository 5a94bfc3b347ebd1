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
  /** @deprecated Use `StoreResult`. */
  StoreResult as StoreAnswer,
} from './driver/store.ts';
export {
  CausalStore,
  type KeyVersion,
  type StoreEvent,
  type StoreResult,
} from './driver/store.ts';
export { limits as causalStoreLimits } from './limits.ts';
export { decodeToken } from './token.ts';
