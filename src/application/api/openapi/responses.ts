import type { Schema } from '../../../foundation/schema/index.ts';
import {
  type Api,
  type Binding,
  failureDataSchemaOf,
  isRedirect,
  type Operation,
  successStatusesOf,
} from '../contract.ts';
import { failureStatusAndCodeOf } from '../errors.ts';
import {
  describeOpenApiFileBody,
  describeOpenApiParameters,
  type OpenApiSchemaRegistrar,
  objectSchema,
  stringSchema,
} from './fragments.ts';

const anyError = { $ref: '#/components/schemas/Error' };

const json = (schema: object): { content: object } => ({ content: { 'application/json': { schema } } });

/** The successes and redirects of an operation in OpenAPI, by status. */
export function describeSuccessResponses(operation: Operation, describe: OpenApiSchemaRegistrar): object {
  const { output, responseHeaders } = operation;
  const declaredHeaders = responseHeaders
    ? describeOpenApiParameters(describe(responseHeaders, 'input', 'responseHeaders'))
    : [];
  const body = successBodyOf(operation, describe);

  const responseOf = (status: number, content?: object): [number, object] => {
    const location = ['location', { schema: stringSchema }];
    const headers = isRedirect(status) ? [location, ...declaredHeaders] : declaredHeaders;

    const response: Record<string, unknown> = { description: isRedirect(status) ? 'Redirect' : 'Success' };
    if (headers.length > 0) response.headers = Object.fromEntries(headers);
    return [status, { ...response, ...content }];
  };

  const responses = successStatusesOf(operation).map((status) => responseOf(status, body));
  if (output && mayBeUndefined(output)) responses.push(responseOf(204));
  return Object.fromEntries(responses);
}

function successBodyOf(operation: Operation, describe: OpenApiSchemaRegistrar): object | undefined {
  const { output, stream, cursor, download } = operation;

  if (stream) {
    const item = describe(stream, 'output', 'item').reference;
    const cursorNote = cursor ? ', with its cursor as id' : '';
    return {
      description:
        `Server-sent events. An unnamed event is an item as JSON${cursorNote}. ` +
        'The last event is "end", or "failure" with an error.',
      content: { 'text/event-stream': { schema: stringSchema, 'x-itemSchema': item } },
    };
  }

  const file = download && describeOpenApiFileBody(download);
  if (!output) return file;

  const { content } = json(describe(output, 'output', 'output').reference);
  return { content: { ...content, ...file?.content } };
}

/**
 * The error responses of an operation in OpenAPI, by status. `ownError` refers to the service's own error
 * body, if it has one. Errors from the gateway have the default body regardless.
 */
export function describeErrorResponses(
  api: Api,
  { operation, auth }: Binding,
  describe: OpenApiSchemaRegistrar,
  ownError: object | undefined,
): object {
  const { errors = {}, input, headers, cookies, invalidStatus = api.invalidStatus ?? 400 } = operation;
  const genericBodies = ownError === undefined ? [anyError] : [ownError, anyError];

  const failures = Object.keys(errors).map((reason) => {
    const declaredBody = failureBodyOf(operation, reason, describe);
    const { status } = failureStatusAndCodeOf(operation, reason);

    // Any status but 422 can also come from a HoldfastError or from the gateway.
    const otherBodies = status === 422 ? [] : genericBodies;
    return { status, reason, bodies: [ownError ?? declaredBody, ...otherBodies] };
  });

  const canBeInvalid = input || headers || cookies;
  if (canBeInvalid)
    failures.push({ status: invalidStatus, reason: 'Invalid input', bodies: genericBodies });
  if (auth === 'required')
    failures.push({ status: 401, reason: 'No valid credentials', bodies: genericBodies });

  const declared = [...Map.groupBy(failures, ({ status }) => status)].map(([status, group]) => {
    const description = group.map(({ reason }) => reason).join(', ');
    const bodies = new Set(group.flatMap((failure) => failure.bodies));
    return [status, { description, ...jsonOfAny([...bodies]) }];
  });

  return {
    ...Object.fromEntries(declared),
    default: { description: 'Any other error', ...jsonOfAny(genericBodies) },
  };
}

/** The schema of the default error body for one declared failure. */
function failureBodyOf(operation: Operation, reason: string, describe: OpenApiSchemaRegistrar): object {
  const members: Record<string, object> = {
    code: stringSchema,
    message: stringSchema,
    reason: { ...stringSchema, const: reason },
  };
  const required = Object.keys(members);

  const schema = failureDataSchemaOf(operation, reason);
  if (schema) {
    const part = `error.${reason.replaceAll(/[^\w.-]/g, '_')}`;
    members.data = describe(schema, 'output', part).reference;
    if (!mayBeUndefined(schema)) required.push('data');
  }

  return objectSchema({ error: objectSchema(members, required) });
}

function jsonOfAny(schemas: readonly object[]): object {
  return json(schemas.length === 1 ? (schemas[0] as object) : { anyOf: schemas });
}

function mayBeUndefined(schema: Schema): boolean {
  try {
    const result = schema['~standard'].validate(undefined);
    if (result instanceof Promise) {
      result.catch(() => {});
      return false;
    }
    return result.issues === undefined && result.value === undefined;
  } catch {
    return false;
  }
}
