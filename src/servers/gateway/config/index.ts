export type { ConfigFileState } from './config-file.ts';
export { gatewayDefaults } from './environment.ts';
export { explainRoute } from './explain.ts';
export { parseGatewayConfig } from './parse.ts';
export {
  type AuthRules,
  coordinatorServiceName,
  type GatewayRules,
  type PageRules,
  type RateLimitRules,
  type RouteRules,
  resolveGatewayRules,
  type ServiceRules,
} from './rules.ts';
export {
  configFileVariable,
  fixedConfigSource,
  type GatewayConfigSource,
  openGatewayConfigSource,
} from './source.ts';
export { trustedPeerPredicate } from './trusted-peers.ts';
export { gatewayWarnings } from './warnings.ts';
