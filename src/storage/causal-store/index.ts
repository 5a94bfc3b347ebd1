export { compareVersions, type StoreRecord, versionOf, type Write } from './core/data/record.ts';
export type { Page } from './core/data/sorted-keys.ts';
export type { State } from './core/data/state.ts';
export type { Report } from './core/reports.ts';
export type {
  ViewChangeResult,
  /** @deprecated Use `ViewChangeResult`. */
  ViewChangeResult as ViewAnswer,
} from './core/results.ts';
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
export type { Quarantined } from './legacy/quarantine.ts';
export { decodeToken } from './token.ts';
