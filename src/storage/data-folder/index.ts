export {
  claimData,
  claimsFolderName,
  type DataClaim,
  describeClaim,
  listDataClaims,
  restoreMarkerPathOf,
} from './claims.ts';
export {
  type CopiedFile,
  findCopiedFile,
  hasSqliteParts,
  moveFileAside,
  moveFileBack,
  recordCopiedFile,
} from './copied-files.ts';
export {
  type DatabaseLocation,
  type DatabaseRecord,
  decodeDatabaseRecord,
  describeLocation,
  type StoredDatabaseRecord,
} from './core/record.ts';
export {
  isSqliteFileGone,
  listStoredRecords,
  readDatabaseRecord,
  readDatabaseRecords,
  recordsFolderName,
  replaceStoredRecords,
  writeDatabaseRecord,
} from './database-records.ts';
export {
  copiedFolderName,
  type DataHome,
  dataDirLastBackupFileName,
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
  renewRestoreId,
  restoreIdFileName,
} from './identity.ts';
export { type DataInventory, takeInventory } from './inventory.ts';
export { noteLastLocation, readLastLocation } from './last-locations.ts';
export { makeFolder } from './make-folder.ts';
export { realPathOf } from './real-path.ts';
export { isSqliteFileInUse } from './sqlite-locks.ts';
