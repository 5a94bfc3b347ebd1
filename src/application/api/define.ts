import { isSchema, nonJsonFields } from '../../foundation/schema/index.ts';
import { areCallers, checkOptions, HoldfastError, type KnownOptions } from '../../foundation/std/index.ts';
import {
  type ApiOptions,
  type Binding,
  bindApi,
  type CredentialLocation,
  type DeclaredFailure,
  type FileTransferLimits,
  failureDataSchemaOf,
  isRedirect,
  needsHttpTransport,
  type Operation,
  reservedPathPattern,
  successStatusesOf,
} from './contract.ts';
import { limits } from './limits.ts';

const credentialOptions: KnownOptions<CredentialLocation> = { header: true, scheme: true, cookie: true };
const apiOptions: KnownOptions<ApiOptions> = {
  prefix: true,
  credentials: credentialOptions,
  errorBody: true,
  invalidStatus: true,
};

const fileOptions: KnownOptions<FileTransferLimits> = { bytesMax: true, types: true };
const failureOptions: KnownOptions<DeclaredFailure> = { status: true, data: true };

const operationOptions: KnownOptions<Operation> = {
  http: true,
  callers: true,
  auth: true,
  input: true,
  inputIn: true,
  output: true,
  status: true,
  errors: true,
  invalidStatus: true,
  headers: true,
  cookies: true,
  responseHeaders: true,
  stream: true,
  cursor: true,
  upload: fileOptions,
  form: { bytesMax: true },
  download: fileOptions,
  abortable: true,
  rawBody: true,
  crossSite: true,
  ignoresBody: true,
  idempotencyKey: true,
  idempotencyMatch: true,
  idempotent: true,
  timeoutMs: true,
  summary: true,
};

/**
 * Declares the operations of the service `name`. Throws `invalid_argument` for a malformed contract.
 *
 * @example
 * export const Notes = defineApi('notes', {
 *   add: { http: 'POST /notes', input: z.object({ text: z.string() }), output: z.int() },
 * });
 */
export const defineApi: typeof bindApi = (name, operations, options = {}) => {
  if (!/^[a-z][a-z0-9-]{0,62}$/.test(name)) {
    const text = `An API's name must be lower-case letters, digits and dashes, not "${name}".`;
    throw new HoldfastError('invalid_argument', text);
  }

  const refuse = (subject: string, problem: string | undefined): void => {
    if (problem) throw new HoldfastError('invalid_argument', `${subject} ${problem}.`);
  };
  checkOptions(name, options, apiOptions);
  refuse(name, optionsProblem(options));
  const api = bindApi(name, operations, options);

  const routes = new Map<string, string>();
  for (const binding of api.bindings) {
    const { operation } = binding;
    const route = `${binding.method} ${binding.path.replaceAll(/:\w+/g, ':')}`;
    const subject = `${name}.${binding.name}`;

    checkOperationOptions(subject, operation);
    if (routes.has(route)) refuse(subject, `has the same route as ${routes.get(route)}`);
    refuse(subject, routeProblem(binding));
    refuse(subject, schemaProblem(operation));
    refuse(subject, statusProblem(operation));
    refuse(subject, bodyProblem(binding));
    refuse(subject, formProblem(binding));
    checkJsonTypes(subject, operation);

    routes.set(route, binding.name);
  }

  return api as never;
};

function checkOperationOptions(subject: string, operation: Operation): void {
  checkOptions(subject, operation, operationOptions);

  for (const [reason, failure] of Object.entries(operation.errors ?? {})) {
    if (hasStatus(failure)) checkOptions(`The error ${reason} of ${subject}`, failure, failureOptions);
  }
}

/**
 * Warns of fields that JSON cannot represent. Even if every call of this operation fails for that reason, the
 * service's other operations work.
 */
function checkJsonTypes(subject: string, operation: Operation): void {
  const { input, output, stream, errors = {} } = operation;
  const results = [
    ...nonJsonFields(output, 'output', 'output'),
    ...nonJsonFields(stream, 'output', 'stream'),
  ];
  const isFormFile = (type: string) => operation.form && /file|blob/.test(type);
  const inInput = nonJsonFields(input, 'input', 'input').filter(({ type }) => !isFormFile(type));
  const inErrors = Object.keys(errors).flatMap((reason) =>
    nonJsonFields(failureDataSchemaOf(operation, reason), 'output', `errors.${reason}`),
  );

  for (const found of [...results, ...inInput, ...inErrors]) {
    const text =
      `${subject} declares ${found.field} as a ${found.type}, which JSON cannot carry: ` +
      'declare a string, number, array or object, or convert it with a transform.';
    globalThis.process?.emitWarning(text, 'ContractWarning');
  }
}

/** Status 421 is excluded because callers take it to mean that they have reached the wrong instance. */
function clientStatusProblem(what: string, status: unknown): string | undefined {
  const isClientError = Number.isInteger(status) && Math.floor(Number(status) / 100) === 4;
  const isValid = isClientError && status !== 421;
  return isValid ? undefined : `needs a status from 400 to 499, except 421, for ${what}, not ${status}`;
}

function optionsProblem(options: ApiOptions): string | undefined {
  const { credentials = [], errorBody, invalidStatus = 400, prefix = '/api' } = options;
  const isPath = /^(\/[\w~-][\w.~-]*)+$/.test(prefix);
  if (!isPath) return `needs a prefix such as "/api", not "${prefix}"`;

  for (const each of [credentials].flat()) {
    const credential = Object(each);
    const name = 'cookie' in credential ? credential.cookie : credential.header;
    const isName = typeof name === 'string' && /^[\w.-]+$/.test(name);
    if (!isName || /^x-holdfast-/i.test(name)) {
      return "needs credentials such as { header: 'authorization' } or { cookie: 'session' }";
    }
  }

  if (errorBody !== undefined && !isSchema(errorBody)) return 'needs a Standard Schema for errorBody';

  return clientStatusProblem('invalidStatus', invalidStatus);
}

const routePattern = /^(GET|POST|PUT|PATCH|DELETE) (\/|(\/(:\w+|[\w.~-]+))+)$/;

function routeProblem({ name, path, params, auth, operation }: Binding): string | undefined {
  const { http, input, idempotencyKey: key, timeoutMs = 1, inputIn = 'query' } = operation;

  // A client with a `then` method would be mistaken for a promise.
  const isMethodName = /^[a-zA-Z]\w*$/.test(name) && name !== 'then';
  if (!isMethodName) return 'needs a name such as placeOrder';

  if (http !== undefined && !routePattern.test(http)) {
    return `needs a route such as "GET /orders/:id", not "${http}"`;
  }
  if (reservedPathPattern.test(path)) return `uses ${path}, which is reserved`;
  if (!['none', 'optional', 'required'].includes(auth)) {
    return `needs auth to be none, optional or required, not "${auth}"`;
  }

  const { callers } = operation;
  const hasValidCallers = callers === undefined || (http === undefined && areCallers(callers));
  if (!hasValidCallers) {
    return 'needs callers to be a list of service names, and no http route, which every client can reach';
  }
  if (inputIn !== 'query') return `needs inputIn to be 'query', not "${inputIn}"`;
  if (params.length > 0 && input === undefined) return `needs an input with the field ${params[0]}`;

  const hasValidKey = key === undefined || key === 'header' || typeof key === 'function';
  if (!hasValidKey) {
    return "needs idempotencyKey to be 'header' or a function of the input";
  }

  const match = operation.idempotencyMatch;
  const hasValidMatch = match === undefined || (key !== undefined && ['request', 'key'].includes(match));
  if (!hasValidMatch) {
    return "needs an idempotencyKey beside idempotencyMatch, which is 'request' or 'key'";
  }

  const hasValidTimeout = timeoutMs > 0 && timeoutMs <= limits.timeoutMsMax;
  if (!hasValidTimeout) {
    return `needs a timeoutMs from 1 to ${limits.timeoutMsMax}, not ${timeoutMs}`;
  }

  return undefined;
}

const hasStatus = (declared: unknown): declared is DeclaredFailure =>
  !isSchema(declared) && 'status' in Object(declared);

function schemaProblem(operation: Operation): string | undefined {
  const { input, output, headers, cookies, responseHeaders, stream, errors = {} } = operation;
  const schemas = [
    ...Object.entries({ input, output, headers, cookies, responseHeaders, stream }),
    ...Object.entries(errors).map(([reason, each]) => [reason, hasStatus(each) ? each.data : each]),
  ];
  const wrong = schemas.find(([, schema]) => schema !== undefined && !isSchema(schema));
  return wrong && `needs a Standard Schema, such as one of zod or valibot, for ${wrong[0]}`;
}

const successes = [200, 201, 202, 203, 204, 207, 301, 302, 303, 307, 308];

function statusProblem(operation: Operation): string | undefined {
  const { output, stream, download, errors = {}, invalidStatus = 400 } = operation;
  const statuses = successStatusesOf(operation);
  if (statuses.length === 0 || statuses.some((status) => !successes.includes(status))) {
    return `needs a status among ${successes.join(', ')}, not ${operation.status}`;
  }

  const empty = statuses.find((status) => status === 204 || isRedirect(status));
  if (empty !== undefined && (output || stream || download))
    return `cannot send a body with status ${empty}`;
  if (stream && statuses.join() !== '200') return 'is a stream, whose status is 200';

  const problems = Object.entries(errors).map(([reason, each]) => {
    if (!hasStatus(each)) return undefined;
    return clientStatusProblem(reason, each.status);
  });
  return problems.find(Boolean) ?? clientStatusProblem('invalidStatus', invalidStatus);
}

function bodyProblem({ method, operation }: Binding): string | undefined {
  const { output, stream, cursor, upload, download, rawBody, idempotencyKey } = operation;

  if (stream && (output || download)) return 'can have only one of output, stream and download';

  // A client tells a JSON output from a download by the media type.
  const mayBeJson = (type: string): boolean => /\/(\*|json)$/.test(type);
  if (output && download && (download.types ?? ['*/*']).some(mayBeJson)) {
    return 'can have only one of output and download, unless the download lists its types, without JSON';
  }

  const hasValidCursor = cursor === undefined || (typeof cursor === 'function' && stream);
  if (!hasValidCursor) {
    return "needs a stream, and a function of the stream's item as its cursor";
  }

  const readsBytes = upload || rawBody;
  const isWithoutBody = method === 'GET' || method === 'DELETE';
  if ((readsBytes && isWithoutBody) || (upload && rawBody)) {
    return 'needs POST, PUT or PATCH, and only one of upload and rawBody';
  }
  if (operation.ignoresBody && readsBytes) return 'cannot both ignore and read its body';

  const isStorable = !needsHttpTransport({ ...operation, rawBody: false, form: false });
  if (idempotencyKey !== undefined && !isStorable) {
    return 'cannot have an idempotencyKey, because a stream, a file or an aborted response is not stored';
  }

  const files = [upload, download].filter((each) => each !== undefined);
  if (!files.every(areValidFileLimits)) {
    return "needs the terms of its file, such as { bytesMax: 1_000_000, types: ['image/*'] }";
  }

  return undefined;
}

function areValidFileLimits({ bytesMax, types = ['*/*'] }: FileTransferLimits): boolean {
  const isMediaType = (type: string): boolean => /^[a-z*]+\/([a-z\d.+-]+|\*)$/.test(type);
  const hasTypes = Array.isArray(types) && types.length > 0 && types.every(isMediaType);
  const hasByteLimit = Number.isSafeInteger(bytesMax) && bytesMax > 0;
  return hasTypes && hasByteLimit;
}

function formProblem({ method, hasBody, operation }: Binding): string | undefined {
  const { form = false, input } = operation;
  if (form === false) return undefined;

  const isSearchForm = method === 'GET' && form === true;
  if (input === undefined || !(hasBody || isSearchForm)) {
    return 'needs an input in its body, or in the query of a GET, for its form';
  }
  if (form === true) return undefined;

  const hasBound = Number.isSafeInteger(form?.bytesMax) && form.bytesMax > 0;
  return hasBound ? undefined : 'needs form to be true, or such as { bytesMax: 10_000_000 }';
}
