import { isIP } from 'node:net';
import * as z from 'zod';
import type { GatewayConfig } from './gateway.ts';
import { limits } from './limits.ts';
import type { Problem } from './problem.ts';
import { authConfigProblems, routeConfigProblems, staticPageConfigProblems } from './route-problems.ts';
import {
  booleanSchema,
  boundedNumberSchema,
  enumSchema,
  listSchema,
  objectSchema,
  recordSchema,
  schemaFromPredicate,
  textPatternSchema,
  validationProblems,
  wholeNumberSchema,
} from './shape.ts';

/** The schema of the gateway's config. Checks that span several keys are in route-problems.ts. */

/** An optional key, with the description that editors show. */
const may = <T>(meaning: string, schema: z.ZodType<T>) => schema.optional().meta({ description: meaning });

const segment = '(?!\\.\\.?(?:/|$))[\\w.~@+=,$!-]+';
const prefix = textPatternSchema(
  'a path such as "/echo-a", without an end slash',
  new RegExp(`^/(?:${segment}(?:/${segment})*)?$`),
);
const template = textPatternSchema(
  'a path such as "/users/:id/orders"',
  new RegExp(`^(?:/|(?:/(?::[A-Za-z]\\w*|${segment}))+)$`),
);
const text = textPatternSchema('a text', /^[^\0\r\n]+$/);
const headerName = textPatternSchema('the name of a header', /^[\w!#$%&'*+.^`|~-]+$/);
const method = textPatternSchema(
  'a method in capitals, but CONNECT and TRACE',
  /^(?!CONNECT$|TRACE$)[A-Z][A-Z-]*$/,
);
const timeout = boundedNumberSchema(limits.timeoutMsMax, 'milliseconds');
const attempts = wholeNumberSchema(1, limits.attemptsMax);

/**
 * Returns a schema for either a keyword, such as `'user'`, or an object with one string field, such as
 * `{"header": "x-tenant"}`.
 */
function wordOr<T>(words: readonly string[], keys: readonly string[]): z.ZodType<T> {
  const forms = [...words.map((word) => `"${word}"`), ...keys.map((key) => `{"${key}": ...}`)];
  const test = (value: unknown): boolean => {
    if (typeof value !== 'object' || value === null) return words.includes(value as string);
    const [[key = '', name] = [], ...others] = Object.entries(value);
    return others.length === 0 && keys.includes(key) && typeof name === 'string' && name !== '';
  };
  const objects = keys.map((key) => ({
    type: 'object',
    properties: { [key]: { type: 'string', minLength: 1 } },
    required: [key],
    additionalProperties: false,
  }));
  return schemaFromPredicate(`one of ${forms.join(', ')}`, test, { anyOf: [{ enum: words }, ...objects] });
}

const rateLimit = objectSchema('a limit { perS, burst } or false', {
  perS: boundedNumberSchema(limits.rateMax, 'requests a second').meta({
    description: 'requests a second in the long run',
  }),
  burst: may('how many may come at once; as many as perS by default', wholeNumberSchema(1, limits.rateMax)),
  by: may(
    'who shares one limit; user by default, else the address',
    wordOr(['address', 'user'], ['header']),
  ),
  name: may(
    'routes whose limits have the same name are counted together',
    schemaFromPredicate<string>(
      'up to 200 letters, digits and / * . _ ~ -',
      (value) => typeof value === 'string' && /^[\w/*.~-]{1,200}$/.test(value),
      { type: 'string' },
    ),
  ),
});

const origin = schemaFromPredicate<string>(
  'an origin such as "https://shop.example", or "*"',
  (value) => value === '*' || (URL.canParse(String(value)) && new URL(String(value)).origin === value),
  { type: 'string' },
);
const cors = objectSchema('an object { origins } or false', {
  origins: listSchema('origins', origin, limits.listLengthMax),
  headers: may('request headers that may be sent', listSchema('headers', headerName, limits.listLengthMax)),
  exposedHeaders: may(
    'response headers that may be read',
    listSchema('headers', headerName, limits.listLengthMax),
  ),
  credentials: may('whether cookies go along', booleanSchema),
  maxAgeS: may('how long a browser may remember this; 600 by default', wholeNumberSchema(0, 86_400)),
});

const terms = {
  auth: may('whether a request needs a token; none by default', enumSchema('none', 'optional', 'required')),
  timeoutMs: may('for a whole request, attempts included', timeout),
  attemptTimeoutMs: may('until an attempt has begun to respond', timeout),
  attemptsMax: may('1 for none but the first', attempts),
  rateLimit: may('requests of one client; false for any number', rateLimit.or(z.literal(false))),
  bodyBytesMax: may('bytes that a request may bring', wholeNumberSchema(0, Number.MAX_SAFE_INTEGER)),
  errors: may(
    'the form of the own errors: {"error":{"code","message","requestId"}} or {"detail"}',
    enumSchema('envelope', 'detail'),
  ),
  cors: may('which pages of other origins may use it', cors.or(z.literal(false))),
  priority: may(
    'who is refused first when there is no capacity',
    enumSchema('critical', 'normal', 'sheddable'),
  ),
  rewriteLocation: may(
    'false: Location, Content-Location and Refresh are passed on unchanged',
    booleanSchema,
  ),
  rewriteCookies: may('false: the Path and Domain of cookies are passed on unchanged', booleanSchema),
  forwardToken: may(
    'whether the service gets a verified token too; by default if it is at most 7 KiB',
    booleanSchema,
  ),
};

const idempotence = schemaFromPredicate<boolean | 'with-key' | 'keyed'>(
  'true, false, "with-key" or "keyed"',
  (value) => typeof value === 'boolean' || value === 'with-key' || value === 'keyed',
  { enum: [true, false, 'with-key', 'keyed'] },
);

export const routeSchema = objectSchema('a route { prefix, service }', {
  prefix: may('itself and all below it; taken off once before a request is passed on', prefix),
  keepPrefix: may('leaves the prefix on', booleanSchema),
  path: may('exactly this path, below the prefix if there is one; :name stands for any segment', template),
  service: may('the name of the service it leads to', text),
  transaction: may(
    'in place of a service, a module that exports a transaction route',
    textPatternSchema('a module such as "./checkout.ts"', /^[^\0\r\n]+\.[cm]?[jt]s$/),
  ),
  methods: may(
    'only these; GET allows HEAD too',
    listSchema('methods', method, limits.listLengthMax).refine((all) => all.length > 0, {
      error: 'is empty: leave it out for all methods',
    }),
  ),
  idempotent: may('whether its requests may be sent twice; by default as their method says', idempotence),
  keepLateAttempts: may('the default attempt timeout starts a retry, but ends no attempt', booleanSchema),
  hashBy: may(
    'requests with the same one go to the same instance',
    wordOr(['address', 'user'], ['param', 'header']),
  ),
  requestHeaders: may(
    'headers that the service reads, which cors allows too',
    listSchema('headers', headerName, limits.listLengthMax),
  ),
  responseHeaders: may(
    'headers that the service sends, which cors exposes too',
    listSchema('headers', headerName, limits.listLengthMax),
  ),
  ...terms,
}).superRefine(
  (value, context) => {
    const { service, transaction } = value as { service?: unknown; transaction?: unknown };
    if ((service === undefined) !== (transaction === undefined)) return;
    const message =
      service === undefined ? 'is missing: it must be a text' : 'cannot be set together with transaction';
    context.addIssue({ code: 'custom', path: ['service'], message });
  },
  { when: ({ value }) => typeof value === 'object' && value !== null && !Array.isArray(value) },
);

const fetchKinds = 'default|script|style|img|font|media|manifest|connect|frame|child|worker|object';
const otherDirectives = 'base-uri|form-action|frame-ancestors|report-uri|upgrade-insecure-requests';
const directive = textPatternSchema(
  'a directive such as "script-src"',
  new RegExp(`^(?:(?:${fetchKinds})-src|(?:script|style)-src-(?:elem|attr)|${otherDirectives})$`),
);
/**
 * One source of a Content Security Policy. A keyword without its quotes is refused, because it would name a
 * host.
 */
const source = textPatternSchema(
  `one source, such as "https://js.stripe.com", "blob:" or "'self'" with its quotes`,
  /^(?!(self|none|(wasm-)?unsafe-\w+|strict-dynamic)$)[!-+\--:<-~]+$/,
);

export const staticPagesSchema = listSchema(
  'pages',
  objectSchema('a page { prefix, files }', {
    prefix: prefix.meta({ description: 'itself and all below it' }),
    files: text.meta({ description: 'the folder that the built page is in' }),
    contentSecurityPolicy: may(
      'further sources by directive',
      recordSchema('directives', directive, listSchema('sources', source, limits.listLengthMax)),
    ),
  }),
  limits.routesMax,
);

const policy = objectSchema('an object of settings', {
  balance: may(
    'how an instance is chosen; round-robin by default',
    enumSchema('p2c', 'round-robin', 'least-in-flight', 'ring-hash'),
  ),
  inFlightMax: may('requests in flight at one instance', wholeNumberSchema(1, limits.inFlightMax)),
  queueLengthMax: may(
    'requests that wait for an instance with capacity',
    wholeNumberSchema(0, limits.queueLengthMax),
  ),
  attemptTimeoutMs: may('until an attempt has begun to respond', timeout),
  attemptsMax: may('1 for none but the first', attempts),
  eject: may('false: no instance is ever ejected', booleanSchema),
  ejectAfterFailures: may(
    'consecutive failures that eject an instance, even if its peers fail alike',
    wholeNumberSchema(1, limits.ejectAfterFailuresMax),
  ),
  hedge: may('calls a second instance when the first is slow', booleanSchema),
  idempotent: may(
    'routes of the service whose requests may be sent twice',
    listSchema(
      'routes',
      textPatternSchema('a route such as "POST /orders/:id"', /^[A-Z]+ \/[^\s?#]*$/),
      limits.routesMax,
    ),
  ),
  url: may(
    'a fixed address, for a service that the registry does not list',
    schemaFromPredicate<string>('an address without a path, such as "https://api.example"', isBaseAddress, {
      type: 'string',
    }),
  ),
  label: may('what errors and log lines call it', text),
  loadAlertPerS: may(
    'an instance with more requests a second is logged; false for none',
    wholeNumberSchema(1, limits.loadAlertPerSMax).or(z.literal(false)),
  ),
  adaptiveLimit: may('finds out how many requests the service can take at once', booleanSchema),
});

const issuer = objectSchema('an object { jwksUrl } or { service }', {
  jwksUrl: may(
    'where the public keys of the issuer are',
    textPatternSchema('an address such as "https://login.example/jwks.json"', /^https?:\/\/[^\s/]+\/\S*$/),
  ),
  service: may('a service that publishes its keys at /.well-known/jwks.json', text),
  issuer: may('what the claim iss must be', text),
  audience: may('what the claim aud must be; false for tokens without one', text.or(z.literal(false))),
  authorizedParties: may('what the claim azp may be', listSchema('parties', text, limits.listLengthMax)),
});

const peer = schemaFromPredicate<string>('an address or a CIDR such as "10.0.0.0/8"', isNetwork, {
  type: 'string',
});

export const gatewaySettingsSchemaFields = {
  defaults: may(
    'what routes require unless they say otherwise',
    objectSchema('an object of what routes require', terms),
  ),
  services: may('how services are called, by name', recordSchema('services', text, policy)),
  auth: may('who issues the tokens that routes require', issuer),
};

export const trustedProxiesSchema = may(
  'proxies in front, whose forwarded headers are believed',
  listSchema('addresses', peer, limits.listLengthMax),
);

/** The schema of a gateway config file. */
export const gatewayConfigSchema = objectSchema('an object { routes }, or a list of routes', {
  $schema: z.string().optional(),
  routes: listSchema('routes', routeSchema, limits.routesMax),
  pages: may('web pages that the gateway itself has the files of', staticPagesSchema),
  ...gatewaySettingsSchemaFields,
  trustedPeers: trustedProxiesSchema,
});

/** @internal Returns all problems with a value. If there are none, it is a valid GatewayConfig. */
export function gatewayProblems(value: unknown): Problem[] {
  const problems = validationProblems(gatewayConfigSchema, value);
  if (problems.length > 0) return problems;
  const config = value as GatewayConfig;
  const placed = config.routes.map((route, index) => ({ route, at: ['routes', index] }));
  const placedPages = (config.pages ?? []).map((page, index) => ({ page, at: ['pages', index] }));
  return [
    ...authConfigProblems(config.auth, []),
    ...routeConfigProblems(placed, config),
    ...staticPageConfigProblems(placedPages, config.routes),
  ];
}

/** @internal Returns the JSON Schema (draft 2020-12) of the gateway's config, for editors and other tools. */
export function gatewayJsonSchema(): unknown {
  return z.toJSONSchema(gatewayConfigSchema, { unrepresentable: 'any', io: 'input' });
}

function isBaseAddress(value: unknown): boolean {
  return typeof value === 'string' && /^https?:\/\/[^\s/?#@]+\/?$/.test(value) && URL.canParse(value);
}

function isNetwork(value: unknown): boolean {
  const [, address = '', bits] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(String(value)) ?? [];
  const version = isIP(address);
  return version !== 0 && Number(bits ?? 0) <= (version === 4 ? 32 : 128);
}
