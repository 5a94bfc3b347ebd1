import {
  checkOptions,
  HoldfastError,
  type KnownOptions,
  keyHeader,
} from '../../../foundation/std/index.ts';
import type { Api, Binding } from '../contract.ts';
import { OpenApiComponents } from './components.ts';
import { errorResponseJsonSchema, type OpenApiSchemaRegistrar } from './fragments.ts';
import { describeOpenApiRequest } from './request.ts';
import { describeErrorResponses, describeSuccessResponses } from './responses.ts';

export interface OpenApiOptions {
  readonly title?: string | undefined;
  readonly version?: string | undefined;
  /** Includes the operations that need the cluster key. Their paths are unique only within one API. */
  readonly internal?: boolean | undefined;
}

const securitySchemes = {
  bearer: { type: 'http', scheme: 'bearer', bearerFormat: 'JWT' },
  clusterKey: { type: 'apiKey', in: 'header', name: keyHeader },
};

/** The security schemes of the credentials that a contract declares, by name. */
function ownSchemesOf({ name, credentials = [] }: Api): [string, object][] {
  return [credentials].flat().map((each) => {
    if ('cookie' in each)
      return [`${name}.cookie.${each.cookie}`, { type: 'apiKey', in: 'cookie', name: each.cookie }];

    const { header, scheme } = each;
    const id = `${name}.${scheme ?? header}`;
    const isHttpScheme = header.toLowerCase() === 'authorization' && /^(bearer|basic)$/i.test(scheme ?? '');
    if (isHttpScheme) return [id, { type: 'http', scheme: scheme?.toLowerCase() }];

    const apiKey = { type: 'apiKey', in: 'header', name: header };
    return [id, scheme ? { ...apiKey, description: `${scheme} <token>` } : apiKey];
  });
}

function securityOf(api: Api, { isPublic, auth }: Binding): object[] {
  if (!isPublic) return [{ clusterKey: [] }];
  if (auth === 'none') return [];

  const names = api.credentials === undefined ? ['bearer'] : ownSchemesOf(api).map(([name]) => name);
  const requirements = names.map((name) => ({ [name]: [] }));
  // The empty requirement allows anonymous requests.
  return auth === 'optional' ? [{}, ...requirements] : requirements;
}

const openApiOptions: KnownOptions<OpenApiOptions> = { title: true, version: true, internal: true };

/** Describes APIs as OpenAPI 3.1. Throws `invalid_argument` if a JSON Schema is missing or routes clash. */
export function openApi(apis: readonly Api[], options: OpenApiOptions = {}): Record<string, unknown> {
  checkOptions('openApi', options, openApiOptions);
  const { title = apis.map(({ name }) => name).join(', '), version = '0.0.0', internal = false } = options;
  const components = new OpenApiComponents({ Error: errorResponseJsonSchema });

  const paths: Record<string, Record<string, object>> = {};
  for (const api of apis) {
    const ownError =
      api.errorBody && components.add(`${api.name}.Error`, api.errorBody, 'output').reference;

    for (const binding of api.bindings.filter(({ isPublic }) => isPublic || internal)) {
      const id = `${api.name}.${binding.name}`;
      const path = publicPathOf(api, binding).replaceAll(/:(\w+)/g, '{$1}');
      const method = binding.method.toLowerCase();
      if (paths[path]?.[method] !== undefined) {
        throw new HoldfastError(
          'invalid_argument',
          `${id} has the route of another API: describe one at a time.`,
        );
      }

      const describe: OpenApiSchemaRegistrar = (schema, side, part) =>
        components.add(`${id}.${part}`, schema, side);
      const { summary } = binding.operation;
      const operation = {
        operationId: id,
        tags: [api.name],
        ...(summary !== undefined && { summary }),
        security: securityOf(api, binding),
        ...describeOpenApiRequest(binding, describe),
        responses: {
          ...describeSuccessResponses(binding.operation, describe),
          ...describeErrorResponses(api, binding, describe, ownError),
        },
      };
      paths[path] = { ...paths[path], [method]: operation };
    }
  }

  const schemes = { ...securitySchemes, ...Object.fromEntries(apis.flatMap(ownSchemesOf)) };
  return {
    openapi: '3.1.0',
    info: { title, version },
    paths,
    components: { schemas: components.schemas, securitySchemes: schemes },
  };
}

const publicPathOf = ({ prefix = '' }: Api, { isPublic, path }: Binding): string =>
  isPublic ? prefix + path : path;
