// What users import as `holdfast/host/acceptance`.
export {
  type ClockStage,
  clockAcceptance,
  type DiskStage,
  diskAcceptance,
  type MakeStage,
  type NetworkStage,
  networkAcceptance,
  randomAcceptance,
  untilReal,
} from './index.ts';
