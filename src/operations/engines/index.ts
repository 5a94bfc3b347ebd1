export { nodesInRole, pauseReplay, withPostgres } from './inspect.ts';
export { enginesFolder, engineUrl, readLayout } from './layout.ts';
export { limits as engineLimits } from './limits.ts';
export { planEngines } from './plan.ts';
export { startPrivatePostgres, startPrivateRedis } from './private.ts';
