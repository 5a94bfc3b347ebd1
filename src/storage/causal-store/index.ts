export { compareVersions, versionOf, type Write } from './core/data/record.ts';
export type { Page } from './core/data/sorted-keys.ts';
export type { State } from './core/data/state.ts';

export type { ViewChangeResult } from './core/results.ts';
export { type CausalStoreOptions, type OpenedStore, openCausalStore } from './driver/open.ts';
export type {
  KeyVersion,
  StoreEvent,
  StoreResult,
} from './driver/results.ts';
export { CausalStore } from './driver/store.ts';

export { decodeToken } from './token.ts';
