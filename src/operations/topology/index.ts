export { didYouMean, nearest } from '../../foundation/std/index.ts';
export {
  type AnyConfig,
  type AppConfig,
  type AppService,
  type CommandService,
  defineConfig,
  type ModuleService,
} from './app.ts';
export type { CommandContext, RunningInstance } from './command-context.ts';
export {
  type Config,
  type DemoContext,
  type DeployOptions,
  defineSystem,
  type GatewayOptions,
  type LoadContext,
  type ServerConfig,
  type Service,
  type ServiceOverride,
  type System,
  type SystemCommand,
  type SystemLoad,
} from './config.ts';
export type {
  Check,
  ClientOperation,
  Clients,
  DrillContext,
  ScenarioSource,
  SystemDrill,
} from './drill.ts';
export type {
  Cors,
  GatewayConfig,
  GatewaySettings,
  HashBy,
  Page,
  RateLimit,
  Route,
  RouteTerms,
  ServicePolicy,
  TokenSource,
} from './gateway.ts';
export { gatewayJsonSchema, gatewayProblems } from './gateway-schema.ts';
export { describeImportFailure } from './import-failure.ts';
export { reservedServices, reservedSystems } from './limits.ts';
export { type LoadedTopology, loadTopology } from './load.ts';
export type { NetworkConfig } from './network.ts';
export { identityOf } from './network.ts';
export {
  type EngineName,
  engineNames,
  fillPlaceholders,
  fillVariables,
  usesEngine,
} from './placeholders.ts';
export { type Problem, pathText } from './problem.ts';
export { checkTopology, type Resolution, type ResolveOptions, resolveTopology } from './resolve.ts';
export type {
  CheckedExperimentStep,
  DemoMail,
  DemoView,
  Experiment,
  ExperimentAction,
  ExperimentCode,
  ExperimentContext,
  ExperimentMoment,
  ExperimentPicture,
  ExperimentRequest,
  ExperimentResponse,
  ExperimentStep,
  PictureBox,
  PictureLink,
  PictureLogSlot,
  Showcase,
  ShowcaseContext,
  ShowcaseDemo,
  ShowcaseIntroduction,
  ShowcaseLesson,
  SourceChange,
  SourceFile,
  StepBlocker,
  StepObservation,
} from './showcase.ts';
export type { ProcessSpec, ResolvedSystem, Topology } from './topology.ts';
export {
  dataVariables,
  environmentOf,
  gatewayText,
  type LaunchSettings,
  programVariables,
  telemetryVariables,
  withTrustedPeers,
} from './variables.ts';
