export { incarnationStartOf, mayReplace, newIncarnation } from './incarnation.ts';
