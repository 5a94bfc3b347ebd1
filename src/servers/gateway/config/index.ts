export type { ConfigFileState } from './config-file.ts';
export { gatewayDefaultsFromEnv } from './environment.ts';
export { explainRoute } from './explain.ts';
export { isGatewayOwnPath } from './own-paths.ts';
export { parseGatewayConfig } from './parse.ts';
export {
  type AuthRules,
  type GatewayRules,
  gatewayCoordinatorServiceName,
  type RateLimitRules,
  type ResolvedRouteConfig,
  type ResolvedUpstreamConfig,
  resolveGatewayRules,
  type StaticPageRules,
} from './rules.ts';
export {
  fixedConfigSource,
  type GatewayConfigSource,
  gatewayConfigFileEnvName,
  openGatewayConfigSource,
} from './source.ts';
export { trustedPeerPredicate } from './trusted-peers.ts';
export { gatewayConfigWarnings } from './warnings.ts';
