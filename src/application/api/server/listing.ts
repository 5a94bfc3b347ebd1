import type { Schema } from '../../../foundation/schema/index.ts';
import type { Endpoint } from '../../service/index.ts';
import { type Api, type Binding, needsHttpTransport } from '../contract.ts';
import { type JsonSchema, jsonSchemaOf } from '../openapi/json-schema.ts';
import { type OperationSummary, operationsPath } from '../wire.ts';

/** The endpoint that describes a service's operations to the console. */
export function operationListEndpoint({ bindings }: Api, hasAuthenticate: boolean): Endpoint {
  let operations: OperationSummary[] | undefined;
  const handle = async () => {
    operations ??= bindings.map(summaryOf);
    const body = hasAuthenticate ? { operations, hasAuthenticate } : { operations };
    return { status: 200, body };
  };
  return { method: 'GET', path: operationsPath, isInternal: true, handle };
}

function summaryOf({ operation, params, hasBody, ...rest }: Binding): OperationSummary {
  const { input, errors = {}, summary, idempotencyKey, timeoutMs } = operation;
  const described = { ...rest, errors: Object.keys(errors), summary };

  // `abortable` is ignored, because such an operation still exchanges plain JSON that the console can send.
  if (needsHttpTransport({ ...operation, abortable: false })) return described;

  const hasKeyHeader = idempotencyKey === 'header';
  return {
    ...described,
    request: { params, hasBody, input: input && inputOf(input), hasKeyHeader, timeoutMs },
  };
}

function inputOf(schema: Schema): JsonSchema {
  try {
    return jsonSchemaOf(schema, 'input') ?? {};
  } catch {
    return {};
  }
}
