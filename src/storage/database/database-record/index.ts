export { WrongDatabaseError } from '../wrong-database-error.ts';
export { isSameLocation, selectedLocationOf } from './selected-location.ts';
export { type Acceptance, type CopyTask, ServiceDatabaseRecord } from './service-record.ts';
