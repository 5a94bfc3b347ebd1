export { ServicePlaceRecord } from './place-record.ts';
