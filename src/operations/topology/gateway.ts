import type { UpstreamPolicy } from '../../network/calls/index.ts';

/** The types of the gateway's config: which requests go to which service, and with which policies. */

/** A route. It needs at least one of `prefix` and `path`. */
export type Route<Name extends string = string> = RouteMatcher &
  RouteTarget<Name> &
  RouteTerms & {
    /**
     * The allowed methods; all by default. `GET` allows HEAD too. Another route may take other methods of the
     * same path.
     */
    readonly methods?: readonly string[] | undefined;
    /**
     * Whether the route's requests may be retried. With `with-key`, only requests with an `Idempotency-Key`
     * may. With `keyed` all may, because the service finds an idempotency key in every request. By default
     * only reads are retried.
     */
    readonly idempotent?: boolean | 'with-key' | 'keyed' | undefined;
    /**
     * Whether an attempt keeps running after the default `attemptTimeoutMs`, so that its response is still
     * used until `timeoutMs`.
     */
    readonly keepLateAttempts?: boolean | undefined;
    /** Requests with the same key go to the same instance. The service is then balanced by ring-hash. */
    readonly hashBy?: HashBy | undefined;
    /**
     * Headers that the service reads and sends, which `cors` allows too. A service with an API contract
     * declares them in the contract.
     */
    readonly requestHeaders?: readonly string[] | undefined;
    readonly responseHeaders?: readonly string[] | undefined;
  };

export type RouteTarget<Name extends string = string> =
  | { readonly service: Name; readonly transaction?: undefined }
  | {
      /**
       * A module whose default export is `defineTransactionRoute(...)`, absolute or from where the gateway is
       * started. The gateway then coordinates the transaction itself.
       */
      readonly transaction: string;
      readonly service?: undefined;
    };

export type RouteMatcher =
  | {
      /**
       * A prefix such as `/echo-a`, which matches itself and all paths below. It is stripped before
       * forwarding.
       */
      readonly prefix: string;
      /** Forwards the path without stripping the prefix. */
      readonly keepPrefix?: boolean | undefined;
      /** Restricts the route to paths below the prefix that match this pattern: `/chat/:identifier`. */
      readonly path?: string | undefined;
    }
  | {
      readonly prefix?: undefined;
      readonly keepPrefix?: undefined;
      /**
       * An exact path such as `/users/:id/orders`, in which `:id` matches any segment. It is forwarded
       * unchanged.
       */
      readonly path: string;
    };

/** Static files that the gateway serves: a built web page. */
export interface Page {
  /** A prefix such as `/barbershop`, which matches itself and all paths below. */
  readonly prefix: string;
  /**
   * The folder of the static files, absolute or relative to the gateway's working directory. Its `index.html`
   * is served for every path below the prefix that names no file.
   */
  readonly files: string;
  /** Sources to allow besides the page's own origin: `{ 'script-src': ['https://js.stripe.com'] }`. */
  readonly contentSecurityPolicy?: Readonly<Record<string, readonly string[] | undefined>> | undefined;
}

/** The settings of a route, and the gateway's defaults for all routes. */
export interface RouteTerms {
  /** Whether a request needs a token. By default a token is neither required nor checked. */
  readonly auth?: 'none' | 'optional' | 'required' | undefined;
  /** Timeout of a whole request, including all attempts. If set alone, it also bounds each attempt. */
  readonly timeoutMs?: number | undefined;
  /** Timeout until the first byte of an attempt's response. */
  readonly attemptTimeoutMs?: number | undefined;
  /** The maximum number of attempts, from 1 (no retry) to 3. */
  readonly attemptsMax?: number | undefined;
  readonly rateLimit?: RateLimit | false | undefined;
  readonly bodyBytesMax?: number | undefined;
  /** The format of the gateway's own errors: `{"error":{"code","message","requestId"}}` or `{"detail"}`. */
  readonly errors?: 'envelope' | 'detail' | undefined;
  readonly cors?: Cors | false | undefined;
  /** When a service is at capacity, sheddable requests are refused first and critical ones last. */
  readonly priority?: 'critical' | 'normal' | 'sheddable' | undefined;
  /** False: `Location`, `Content-Location` and `Refresh` reach the client as the service wrote them. */
  readonly rewriteLocation?: boolean | undefined;
  /** False: the `Path` and `Domain` of cookies reach the client as the service wrote them. */
  readonly rewriteCookies?: boolean | undefined;
  /**
   * Whether the service gets a verified token in `Authorization`, besides the signed identity with the same
   * claims. By default it does unless the token is over 7 KiB: most servers limit headers to 16 KiB.
   */
  readonly forwardToken?: boolean | undefined;
}

export interface RateLimit {
  /** The sustained rate in requests per second. */
  readonly perS: number;
  /** The burst size; `perS` by default. */
  readonly burst?: number | undefined;
  /**
   * The key of the rate limit: the client's address, the value of a header, or the user, which is the
   * default. Requests without a user or the header are counted by client address.
   */
  readonly by?: 'address' | 'user' | { readonly header: string } | undefined;
  /** Routes whose limits have the same name are counted together. The default is the route's name. */
  readonly name?: string | undefined;
}

export type HashBy = 'address' | 'user' | { readonly param: string } | { readonly header: string };

/** Which other origins may call a route from a browser (Fetch standard, CORS protocol). */
export interface Cors {
  /** The allowed origins, such as `https://shop.example`, or `*` for all. */
  readonly origins: readonly string[];
  /**
   * The request headers that cross-origin clients may send besides `content-type`. By default these are the
   * headers that the platform reads.
   */
  readonly headers?: readonly string[] | undefined;
  /** Response headers that scripts may read, besides the safelisted ones. */
  readonly exposedHeaders?: readonly string[] | undefined;
  /** Whether requests may carry cookies. This is not allowed with `*`. */
  readonly credentials?: boolean | undefined;
  /** Seconds for which a browser may cache the preflight response; 600 by default. */
  readonly maxAgeS?: number | undefined;
}

/** How the gateway calls a service. */
export interface ServicePolicy extends UpstreamPolicy {
  /** A fixed address, such as `https://api.example`, for a service that the registry does not list. */
  readonly url?: string | undefined;
  /** The service's name in the gateway's errors and log lines. */
  readonly label?: string | undefined;
  /**
   * Logs a line, once a second, while an instance gets more requests per second than this. False disables it.
   */
  readonly loadAlertPerS?: number | false | undefined;
  /** Adapts the service's concurrency limit to changes in its latency. */
  readonly adaptiveLimit?: boolean | undefined;
}

/** The issuer whose tokens are trusted. */
export type TokenSource =
  | {
      /** A service of this topology: it publishes its keys at `/.well-known/jwks.json`. */
      readonly service: string;
      readonly jwksUrl?: undefined;
      /** The claim `iss`: the service's name by default. */
      readonly issuer?: string | undefined;
      /** The claim `aud`: `gateway` by default. */
      readonly audience?: string | undefined;
    }
  | {
      /** The keys of an external provider: `https://login.example/.well-known/jwks.json`. */
      readonly jwksUrl: string;
      readonly service?: undefined;
      readonly issuer: string;
      /** The claim `aud`. With `false` tokens must have none, and `authorizedParties` is required. */
      readonly audience: string | false;
      /** The token's `azp` claim, or its `client_id` if it has no `azp`, must be in this list. */
      readonly authorizedParties?: readonly string[] | undefined;
    };

/** Settings for all routes of a system or of a gateway. */
export interface GatewaySettings<Name extends string = string> {
  /** Settings for routes that do not set their own. */
  readonly defaults?: RouteTerms | undefined;
  readonly services?: { readonly [Each in Name]?: ServicePolicy | undefined } | undefined;
  readonly auth?: TokenSource | undefined;
}

/** The contents of a gateway's config file. */
export interface GatewayConfig extends GatewaySettings {
  readonly routes: readonly Route[];
  readonly pages?: readonly Page[] | undefined;
  /** Addresses and CIDRs of proxies in front of the gateway, whose forwarded headers are trusted. */
  readonly trustedPeers?: readonly string[] | undefined;
}
