export {
  claimData,
  claimsFolderName,
  type DataClaim,
  dataDirOf,
  describeClaim,
  listDataClaims,
  restoreMarkerPathOf,
} from './claims.ts';
export { makeFolder } from './make-folder.ts';
export { type RecordedPlace, readRecordedPlace, recordPlace } from './places.ts';
export { realPathOf } from './real-path.ts';
export { isSqliteFileInUse } from './sqlite-locks.ts';
