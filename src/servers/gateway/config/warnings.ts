import { names } from '../../../network/registry/names/index.ts';
import type { GatewayConfig, HashBy, Route } from '../../../operations/topology/index.ts';
import { isGatewayOwnPath } from './own-paths.ts';

/** Names the values of a valid config that can never match anything. The rest of the config still works. */
export function gatewayConfigWarnings(config: GatewayConfig): readonly string[] {
  const terms = [config.defaults ?? {}, ...config.routes];
  const warnings = [
    ...serviceWarnings(config),
    ...hiddenRouteWarnings(config),
    ...terms.flatMap((each) => [...termWarnings(each)]),
  ];
  return [...new Set(warnings)];
}

function* serviceWarnings({ routes, auth, services = {} }: GatewayConfig): Iterable<string> {
  const used = [...routes, auth].flatMap((each) => each?.service ?? []);

  for (const name of used) {
    const canBeFound = names.service.form.test(name) || services[name]?.url !== undefined;
    if (!canBeFound) yield `No service can register as "${name}": a name ${names.service.rule}.`;
  }
  for (const name of Object.keys(services)) {
    if (!used.includes(name))
      yield `The policy of "${name}" has no effect: no route leads to that service.`;
  }
}

function* hiddenRouteWarnings({ routes }: GatewayConfig): Iterable<string> {
  for (const { prefix = '', path = '', service, transaction } of routes) {
    if (!isGatewayOwnPath(prefix + path)) continue;

    const goal = service ?? transaction;
    yield `The gateway responds to ${prefix + path} itself, so that request never reaches ${goal}: ` +
      'give the route another path, or its contract a prefix.';
  }
}

function* termWarnings({
  cors,
  rateLimit,
  hashBy,
}: Pick<Route, 'cors' | 'rateLimit' | 'hashBy'>): Iterable<string> {
  for (const origin of cors ? cors.origins : []) {
    const canBeSent = origin === '*' || /^https?:\/\/[^.*,][^*,]*$/.test(origin);
    if (!canBeSent) yield `No page has the origin "${origin}": list each http or https origin in full.`;
  }

  for (const header of [hashBy, rateLimit ? rateLimit.by : undefined].flatMap(headersOf)) {
    const isHeaderName = /^[\w!#$%&'*+.^`|~-]+$/.test(header);
    if (!isHeaderName) yield `No request has the header "${header}": write a name such as x-tenant.`;
  }
}

const headersOf = (by: HashBy | undefined): string[] =>
  typeof by === 'object' && 'header' in by ? [by.header] : [];
