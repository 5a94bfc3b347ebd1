export { mayReplace, newIncarnation } from './incarnation.ts';
