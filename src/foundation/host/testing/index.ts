export { steadyHost } from './steady-host.ts';
