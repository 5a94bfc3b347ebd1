// What users import as `holdfast/host`.
export {
  type Address,
  after,
  type Clock,
  type Connection,
  type ConnectionHandlers,
  type Disk,
  type DiskFailure,
  type DiskFile,
  type DiskLock,
  type Fault,
  type Host,
  type Listener,
  type ListenOutcome,
  type Network,
  type Random,
  type Timer,
} from './index.ts';
