export {
  claimData,
  claimsFolderName,
  type DataClaim,
  describeClaim,
  listDataClaims,
  restoreMarkerPathOf,
} from './claims.ts';
export {
  copiedFolderName,
  type DataHome,
  dataDirOf,
  dataFolderEntries,
  dataHomeAt,
  dataHomeOf,
  lastBackupFileName,
} from './home.ts';
export {
  type DataIdentity,
  ensureDataIdentity,
  identityFileName,
  readRestoreId,
  renewDataIdentity,
  restoreIdFileName,
} from './identity.ts';
export { type DataInventory, takeInventory } from './inventory.ts';
export { noteLastPlace, readLastPlace } from './last-places.ts';
export { makeFolder } from './make-folder.ts';
export {
  describePlace,
  isSqliteFileGone,
  listRecordedPlaces,
  placesFolderName,
  type RecordedPlace,
  readRecordedPlace,
  readRecordedPlaces,
  recordPlace,
  replaceRecordedPlaces,
} from './places.ts';
export { realPathOf } from './real-path.ts';
export { isSqliteFileInUse } from './sqlite-locks.ts';
