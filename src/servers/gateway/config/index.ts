export type { ConfigFileState } from './config-file.ts';
export { gatewayDefaults } from './environment.ts';
export { explainRoute, ownPaths, type RouteExplanation } from './explain.ts';
export { type ParsedGatewayConfig, parseGatewayConfig, problemLine, type TextProblem } from './parse.ts';
export {
  type AuthRules,
  coordinatorName,
  type GatewayRules,
  gatewayRules,
  type PageRules,
  type RateRules,
  type RouteRules,
  type ServiceRules,
} from './rules.ts';
export {
  fileVariable,
  fixedSource,
  type GatewaySource,
  openGatewaySource,
  type RulesWatch,
  textVariable,
} from './source.ts';
export { trustedPeerTest } from './trusted-peers.ts';
