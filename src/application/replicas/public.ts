// What users import as `holdfast/replicas`.
export {
  LeaderClient,
  type LeaderClientOptions,
  type LeaderRequest,
  type LogOptions,
  openLog,
  openStore,
  type Replicated,
  type ReplicatedDefinition,
  replicaEnv,
  replicaListVariable,
  replicate,
  type StoreOptions,
} from './index.ts';
