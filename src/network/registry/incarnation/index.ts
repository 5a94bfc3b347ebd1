export { mayReplace, newIncarnation, startOf } from './incarnation.ts';
