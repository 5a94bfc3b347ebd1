export { loadScenario, scenarioFromFile } from './load.ts';
export { gatewayRoutedServiceNames } from './plan.ts';
export type { ProgramOptions } from './programs.ts';
export { type SimulateOptions, simulate, usesTestPostgres, withSimulation } from './simulate.ts';
