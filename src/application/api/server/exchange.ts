import type { IncomingHttpHeaders } from 'node:http';
import { parseCookie, type SerializeOptions, stringifySetCookie } from 'cookie';
import { inProcessPeerOf, withInProcessPeer } from '../../../foundation/local-sockets/index.ts';
import { checkOptions, type KnownOptions } from '../../../foundation/std/index.ts';
import { callerOf } from '../../../foundation/tls/index.ts';
import type { EndpointHeaders, EndpointRequest } from '../../service/index.ts';
import { isRedirect, type Operation } from '../contract.ts';

/** What a handler can read from a request besides its input. */
export interface OperationRequest {
  readonly method: string;
  /** The request headers, with lower-case names. */
  readonly headers: IncomingHttpHeaders;
  readonly cookies: Readonly<Record<string, string | undefined>>;
  /**
   * The service that sent the request, or `gateway` for a client's request. Set when services authenticate
   * each other with mTLS certificates.
   */
  readonly caller?: string | undefined;
  /**
   * The client's IP address, as the gateway and its trusted proxies report it, or else the connection's peer.
   * A typed call over the binary link protocol has none.
   */
  readonly clientAddress?: string | undefined;
  /** The connection's addresses. Behind a gateway, the remote address is that of the gateway. */
  readonly socket: {
    readonly remoteAddress: string | undefined;
    readonly localAddress?: string | undefined;
    readonly localPort?: number | undefined;
  };
  /** The body's bytes, if the operation has `rawBody`. */
  readonly rawBody?: Buffer | undefined;
}

/** The request that a service's `authenticate` function receives. */
export interface AuthenticationRequest extends OperationRequest {
  /** The operation's entry in the contract. */
  readonly operation: Operation & { readonly name: string };
}

/** `maxAge` is in seconds. The defaults: `httpOnly`, `sameSite: 'lax'`, `path: '/'`, `secure` on HTTPS. */
export type CookieOptions = {
  readonly [Name in Exclude<keyof SerializeOptions, 'encode' | 'expires'>]?:
    | SerializeOptions[Name]
    | undefined;
} & {
  /** The expiry time: a `Date`, or a value that the `Date` constructor accepts. */
  readonly expires?: Date | number | string | undefined;
};

/** What middleware may add to a response. It is sent with a success and with a declared failure. */
export interface ResponseHeaders {
  header(name: string, value: string | number | boolean): void;
  cookie(name: string, value: string, options?: CookieOptions): void;
  /** Give the `path` and `domain` that the cookie was set with. */
  clearCookie(name: string, options?: CookieOptions): void;
}

/** The parts of its response that a handler can set. */
export interface OperationResponse<Status = number> extends ResponseHeaders {
  /** Chooses one of the statuses that the operation declares. */
  status(status: Status): void;
  /** Sets `Location`, and by default the first redirect status that the operation declares. */
  redirect(location: string, status?: Status): void;
}

const noCookies = {};

export function operationRequestOf(
  method: string,
  { headers, socket }: EndpointRequest,
  clientAddress: string | undefined,
): OperationRequest {
  const cookies = headers.cookie === undefined ? noCookies : parseCookie(headers.cookie);
  const { remoteAddress, localAddress, localPort } = socket ?? {};
  return {
    method,
    headers,
    cookies,
    caller: callerOf({ socket }),
    clientAddress,
    socket: withInProcessPeer({ remoteAddress, localAddress, localPort }, inProcessPeerOf(socket)),
  };
}

/** Headers that the server writes itself. */
const reservedHeaders =
  /^(content-(length|type|encoding)|transfer-encoding|trailer|connection|x-holdfast-.*)$/;

const cookieOptions: KnownOptions<CookieOptions> = {
  maxAge: true,
  expires: true,
  domain: true,
  path: true,
  httpOnly: true,
  secure: true,
  partitioned: true,
  priority: true,
  sameSite: true,
};

/**
 * Collects the status and headers of a response. An invalid status or header throws, which results in a
 * server error.
 */
export class ResponseBuilder implements OperationResponse {
  chosenStatus: number | undefined;
  /** The header values before conversion to text, for validation against the schema. */
  given: Record<string, unknown> | undefined;
  headers: Record<string, string | string[]> | undefined;
  readonly #statuses: readonly number[];
  readonly #request: OperationRequest;

  constructor(statuses: readonly number[], request: OperationRequest) {
    this.#statuses = statuses;
    this.#request = request;
  }

  status(status: number): void {
    if (!this.#statuses.includes(status)) {
      throw new TypeError(`The operation does not declare the status ${status}: add it to its "status".`);
    }
    this.chosenStatus = status;
  }

  redirect(location: string, status = this.#statuses.find(isRedirect) ?? 302): void {
    this.status(status);
    this.header('location', location);
  }

  header(name: string, value: string | number | boolean): void {
    const key = name.toLowerCase();
    const text = key === 'location' ? String(value).replace(/[^!-~]+/gu, encodeURI) : String(value);

    const isToken = /^[\w!#$%&'*+.^`|~-]+$/.test(key);
    const isPrintable = /^[\t -~]*$/.test(text);
    if (!isToken || reservedHeaders.test(key) || !isPrintable) {
      throw new TypeError(`The header ${JSON.stringify(name)} is reserved, or is not printable ASCII.`);
    }

    this.headers ??= {};
    this.headers[key] = key === 'set-cookie' ? [...(this.headers[key] ?? []), text] : text;
    this.given = { ...this.given, [key]: value };
  }

  cookie(name: string, value: string, options: CookieOptions = {}): void {
    checkOptions(`The cookie ${name}`, options, cookieOptions, 'internal');
    // An option that is undefined, null or empty must not override its default.
    const given: CookieOptions = Object.fromEntries(
      Object.entries(options).filter(([, each]) => (each ?? '') !== ''),
    );
    const { maxAge, expires, ...others } = given;

    const isHttps = this.#request.headers['x-forwarded-proto'] === 'https';
    const browsersRequireSecure =
      /^none$/i.test(String(given.sameSite)) ||
      given.partitioned === true ||
      /^__(Host|Secure)-/i.test(name);

    const cookie: SerializeOptions = {
      httpOnly: true,
      sameSite: 'lax',
      path: '/',
      secure: isHttps || browsersRequireSecure,
      ...(others as SerializeOptions),
    };
    if (maxAge !== undefined) cookie.maxAge = wholeSeconds(maxAge);
    if (expires !== undefined) cookie.expires = new Date(expires);

    this.header('set-cookie', stringifySetCookie({ ...cookie, name, value }));
  }

  clearCookie(name: string, options?: CookieOptions): void {
    this.cookie(name, '', { ...options, maxAge: 0, expires: undefined });
  }
}

/** Rounds up, so that a fraction of a second does not delete the cookie. */
const wholeSeconds = (maxAge: number): number => Math.max(0, Math.ceil(maxAge));

/** The later headers win, except that all cookies are kept. */
export function mergeHeaders(earlier: EndpointHeaders = {}, later: EndpointHeaders = {}): EndpointHeaders {
  const cookies = [earlier, later].flatMap((each) => each['set-cookie'] ?? []);
  const merged = { ...earlier, ...later };
  return cookies.length > 0 ? { ...merged, 'set-cookie': cookies } : merged;
}
