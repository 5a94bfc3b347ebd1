export { nodesInRole, pauseReplay, withPostgres } from './inspect.ts';
export { enginesFolder, engineUrl, readEngineLayout } from './layout.ts';
export { limits as engineLimits } from './limits.ts';
export { planEngines } from './plan.ts';
export { startPrivatePostgres, startPrivateRedis } from './private.ts';
