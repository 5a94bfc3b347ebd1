export { PlaceRefusal } from '../place-refusal.ts';
export { ServicePlaceRecord } from './place-record.ts';
