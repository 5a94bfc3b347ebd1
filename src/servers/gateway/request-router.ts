import {
  foreignHostMessage,
  internalPrefix,
  isForeignHost,
  type RequestTelemetry,
} from '../../application/service/index.ts';
import { newTraceId } from '../../network/calls/index.ts';
import { type ActiveGatewayConfig, isServiceRouteMatch } from './active-config.ts';
import { corsPreflightHeaders } from './core/cors.ts';
import type { ClientConnection } from './forward/client.ts';
import { formatHeaderLines } from './forward/own-response.ts';
import { asksForFrontPage } from './front-page.ts';
import { ProxiedRequest } from './proxied-request.ts';
import { type GatewayRefusal, refusalResponseOf } from './refusals.ts';

type Found = ReturnType<ActiveGatewayConfig['table']['find']>;
type Unrouted = Exclude<Found, { kind: 'route' }>;

/** Routes each request, and sends an error response if no route matches. */
export class RequestRouter {
  readonly #activeConfig: ActiveGatewayConfig;
  readonly #requests: RequestTelemetry | undefined;

  constructor(activeConfig: ActiveGatewayConfig, requests: RequestTelemetry | undefined) {
    this.#activeConfig = activeConfig;
    this.#requests = requests;
  }

  receive(client: ClientConnection): void {
    const { method, target } = client.reader;
    if (this.#activeConfig.options.refusesForeignHosts && isForeignHost(client.reader.host)) {
      this.#refuse(client, { status: 421, message: foreignHostMessage });
      return;
    }
    if (method === 'OPTIONS' && this.#handlesPreflight(client)) return;
    const found = hidingInternal(this.#activeConfig.table.find(method, target));
    if (isServiceRouteMatch(found))
      new ProxiedRequest(this.#activeConfig, client, found, this.#requests).begin();
    else if (found.kind !== 'route') this.#respondWithoutRoute(client, found);
    else if ('files' in found.route) {
      void this.#activeConfig.pages.serve(client, found.route, found).then((refused) => {
        if (refused !== undefined && !client.isClosed) this.#refuse(client, refused);
      });
    }
  }

  #respondWithoutRoute(client: ClientConnection, found: Unrouted): void {
    const { frontPage } = this.#activeConfig.options;
    if (frontPage !== undefined && found.kind === 'no-route' && asksForFrontPage(client)) {
      const body = { message: `The front page is at ${frontPage}` };
      client.respond({ status: 302, body, lines: formatHeaderLines([['location', frontPage]]) });
    } else {
      this.#refuse(client, astray(client, found));
    }
  }

  #refuse(client: ClientConnection, refused: GatewayRefusal): void {
    this.#requests?.refused(client.reader.method, refused.status, client.reader.target);
    client.respond(
      refusalResponseOf(refused, 'envelope', newTraceId(this.#activeConfig.options.host.random)),
    );
  }

  /** Responds to a CORS preflight. Returns false if the gateway does not handle this one. */
  #handlesPreflight(client: ClientConnection): boolean {
    const { head, target } = client.reader;
    const method = head.valueOf('access-control-request-method');
    if (method === undefined) return false;
    const found = this.#activeConfig.table.find(method, target);
    if (!isServiceRouteMatch(found) || found.route.cors === undefined) return false;
    const { cors, methods = [method] } = found.route;
    const fields = corsPreflightHeaders(cors, head.valueOf('origin'), methods);
    client.respond({ status: 204, body: undefined, lines: formatHeaderLines(fields) });
    return true;
  }
}

/** Hides the platform's endpoints of services, such as their metrics, from outside clients. */
function hidingInternal(found: Found): Found {
  if (found.kind !== 'route') return found;
  const isInternal = found.path.startsWith(internalPrefix) || /^\/metrics\/?(?:\?|$)/.test(found.path);
  return isInternal ? { kind: 'no-route' } : found;
}

function astray({ reader }: ClientConnection, found: Unrouted): GatewayRefusal {
  const path = reader.target.split('?', 1)[0]?.slice(0, 200);
  if (found.kind === 'bad-path') return { status: 400, message: found.message };
  if (found.kind === 'no-route') return { status: 404, message: `No route leads to ${path}.` };
  const allow = found.allowed.join(', ');
  const message = `${reader.method} is not possible at ${path}, only ${allow}.`;
  return { status: 405, message, lines: `allow: ${allow}\r\n` };
}
