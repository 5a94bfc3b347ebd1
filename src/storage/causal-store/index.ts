export { compareVersions, type StoreRecord, versionOf, type Write } from './core/data/record.ts';
export type { Page } from './core/data/sorted-keys.ts';
export type { State } from './core/data/state.ts';
export type { Report } from './core/reports.ts';
export type { ViewChangeResult } from './core/results.ts';
export { type CausalStoreOptions, type OpenedStore, openCausalStore } from './driver/open.ts';
export type {
  KeyVersion,
  StoreEvent,
  StoreResult,
} from './driver/results.ts';
export { CausalStore } from './driver/store.ts';
export { limits as causalStoreLimits } from './limits.ts';
export type { Quarantined } from './replacing-joins/quarantine.ts';
export { decodeToken } from './token.ts';
