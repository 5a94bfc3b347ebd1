import { isSchema, type OutputOf, type Schema } from '../../foundation/schema/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';

type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';

export interface Operation {
  /** The public route. Without one the operation is `POST /rpc/<name>` behind the cluster key. */
  readonly http?: `${Method} /${string}` | undefined;
  /** Whether the handler gets a verified `user`. The default is `none`. */
  readonly auth?: 'none' | 'optional' | 'required' | undefined;
  readonly input?: Schema | undefined;
  readonly output?: Schema | undefined;
  /** The expected failures by name, each with the schema of its data. */
  readonly errors?: Readonly<Record<string, Schema>> | undefined;
  /** Makes the operation take effect once for each key. Its handler runs in a transaction. */
  readonly idempotencyKey?: ((input: never) => string | number) | undefined;
  /** Declares that the handler itself is safe to repeat. By default GET, PUT and DELETE are. */
  readonly idempotent?: boolean | undefined;
  /** One line for OpenAPI and the console. */
  readonly summary?: string | undefined;
}

export type Operations = Readonly<Record<string, Operation>>;

/** @internal How an operation looks on the wire. */
export interface Binding {
  readonly name: string;
  readonly method: string;
  readonly path: string;
  /** The input fields that are segments of the path. */
  readonly params: readonly string[];
  /** Whether the other fields are in the body. Otherwise they are in the query. */
  readonly hasBody: boolean;
  readonly isPublic: boolean;
  readonly auth: NonNullable<Operation['auth']>;
  /** Whether clients and the gateway may repeat a request. */
  readonly isRetryable: boolean;
  readonly operation: Operation;
}

/** The contract of a service. */
export interface Api<Ops extends Operations = Operations> {
  /** The name of the service. */
  readonly name: string;
  readonly operations: Ops;
  readonly bindings: readonly Binding[];
}

/** Types the parameter of `idempotencyKey` by the `input` beside it. */
type Keyed<Inputs> = {
  readonly [Name in keyof Inputs]: Omit<Operation, 'input' | 'idempotencyKey'> & {
    readonly input?: Inputs[Name];
    readonly idempotencyKey?: (input: OutputOf<Inputs[Name]>) => string | number;
  };
};

/** Declares the operations of the service `name`. Throws `invalid_argument` for a malformed contract. */
export function defineApi<Inputs, const Ops>(
  name: string,
  operations: Ops & Keyed<Inputs>,
): Api<Extract<Ops, Operations>> {
  if (!/^[a-z][a-z0-9-]{0,62}$/.test(name)) {
    const text = `An API's name must be lower-case letters, digits and dashes, not "${name}".`;
    throw new HoldfastError('invalid_argument', text);
  }
  const routes = new Map<string, string>();
  const bindings = Object.entries(operations as Operations).map(([operationName, operation]) => {
    const binding = bind(operationName, operation);
    const route = `${binding.method} ${binding.path.replaceAll(/:\w+/g, ':')}`;
    const problem = routes.has(route) ? `has the same route as ${routes.get(route)}` : problemOf(binding);
    if (problem) throw new HoldfastError('invalid_argument', `${name}.${operationName} ${problem}.`);
    routes.set(route, operationName);
    return binding;
  });
  return { name, operations: operations as Extract<Ops, Operations>, bindings };
}

function bind(name: string, operation: Operation): Binding {
  const { http, auth = 'none', idempotent, idempotencyKey } = operation;
  const [method = '', path = ''] = (http ?? `POST /rpc/${name}`).split(' ');
  return {
    name,
    method,
    path,
    params: [...path.matchAll(/:(\w+)/g)].map(([, param = '']) => param),
    hasBody: method !== 'GET' && method !== 'DELETE',
    isPublic: http !== undefined,
    auth,
    isRetryable: idempotent ?? (idempotencyKey !== undefined || (method !== 'POST' && method !== 'PATCH')),
    operation,
  };
}

/** @internal The routes of the platform. */
export const reservedPaths = /^\/(health$|ready$|metrics$|_holdfast\/)/;

const options = ['http', 'auth', 'input', 'output', 'errors', 'idempotencyKey', 'idempotent', 'summary'];

function problemOf({ name, path, params, auth, operation }: Binding): string | undefined {
  const { http, input, output, errors } = operation;
  // A client with a `then` method would be mistaken for a promise.
  if (!/^[a-zA-Z]\w*$/.test(name) || name === 'then') return 'needs a name such as placeOrder';
  const unknown = Object.keys(operation).find((option) => !options.includes(option));
  if (unknown !== undefined) return `has the unknown option ${unknown}: use ${options.join(', ')}`;
  if (http !== undefined && !/^(GET|POST|PUT|PATCH|DELETE) (\/|(\/(:\w+|[\w.~-]+))+)$/.test(http)) {
    return `needs a route such as "GET /orders/:id", not "${http}"`;
  }
  if (reservedPaths.test(path)) return `uses ${path}, which is reserved`;
  if (!['none', 'optional', 'required'].includes(auth)) {
    return `needs auth to be none, optional or required, not "${auth}"`;
  }
  if (params.length > 0 && input === undefined) return `needs an input with the field ${params[0]}`;
  const schemas = [...Object.entries({ input, output }), ...Object.entries(errors ?? {})];
  const wrong = schemas.find(([, schema]) => schema !== undefined && !isSchema(schema));
  return wrong && `needs a Standard Schema, such as one of zod or valibot, for ${wrong[0]}`;
}
