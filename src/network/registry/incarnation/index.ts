export { incarnationStartTimeOf, mayReplace, newIncarnation } from './incarnation.ts';
