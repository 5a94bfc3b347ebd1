import type { Schema } from '../../../foundation/schema/index.ts';
import type { Binding, FileTransferLimits } from '../contract.ts';
import { limits } from '../limits.ts';
import {
  describeOpenApiFileBody,
  describeOpenApiParameters,
  type OpenApiSchemaRegistrar,
  stringSchema,
} from './fragments.ts';
import { describeOpenApiInput } from './input.ts';

/** The `parameters` and the `requestBody` of an operation in OpenAPI. */
export function describeOpenApiRequest(binding: Binding, describe: OpenApiSchemaRegistrar): object {
  const { input, headers, cookies, upload, rawBody, idempotencyKey, cursor } = binding.operation;
  const described = input ? describeOpenApiInput(binding, describe(input, 'input', 'input')) : {};

  const parametersIn = (place: string, schema: Schema | undefined): object[] => {
    if (!schema) return [];
    const fields = describeOpenApiParameters(describe(schema, 'input', place));
    return fields.map(([name, field]) => ({ name, in: place, ...field }));
  };

  const parameters = [
    ...(described.parameters ?? []),
    ...parametersIn('header', headers),
    ...parametersIn('cookie', cookies),
  ];
  if (idempotencyKey === 'header') parameters.push(idempotencyKeyParameter());
  if (cursor) parameters.push({ name: 'Last-Event-ID', in: 'header', schema: stringSchema });

  const request: { parameters?: object[]; requestBody?: object } = {};
  if (parameters.length > 0) request.parameters = parameters;

  if (upload) {
    request.requestBody = { required: true, ...uploadBody(upload) };
  } else if (described.requestBody) {
    request.requestBody = described.requestBody;
  } else if (rawBody) {
    request.requestBody = { content: { '*/*': { schema: { ...stringSchema, format: 'binary' } } } };
  }
  return request;
}

function idempotencyKeyParameter(): object {
  return {
    name: 'Idempotency-Key',
    in: 'header',
    description: `Makes it safe to repeat. Without a user: ${limits.anonymousKeyLengthMin}+ characters.`,
    schema: { ...stringSchema, minLength: 1, maxLength: limits.idempotencyKeyLengthMax },
  };
}

/**
 * A generated client always sends the first media type that is listed. So several types are described as a
 * wildcard, for which the service detects the type from the file's first bytes.
 */
function uploadBody({ types = ['*/*'], bytesMax }: FileTransferLimits): object {
  if (types.length === 1) return describeOpenApiFileBody({ types, bytesMax });

  const { description, content } = describeOpenApiFileBody({ bytesMax });
  return { description: `${description}: ${types.join(', ')}`, content };
}
