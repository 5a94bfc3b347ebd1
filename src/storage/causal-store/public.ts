// What users import as `holdfast/causal-store`.
export {
  CausalStore,
  type CausalStoreOptions,
  decodeToken,
  type KeyVersion,
  type OpenedStore,
  openCausalStore,
  type Page,
  type StoreResult,
  type ViewChangeResult,
} from './index.ts';
