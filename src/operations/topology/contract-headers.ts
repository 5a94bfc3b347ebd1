import type { Api, Operation } from '../../application/api/index.ts';
import { jsonSchemaOf, schemaAlternativesOf } from '../../application/api/schemas/index.ts';
import type { Schema } from '../../foundation/schema/index.ts';
import type { Route } from './gateway.ts';

/** Returns the headers that a contract declares for an operation, which CORS must allow. */
export function corsHeadersOfOperation(
  { credentials = [] }: Api,
  operation: Operation,
): Pick<Route, 'requestHeaders' | 'responseHeaders'> {
  const { auth = 'none', download, idempotencyKey, cursor, status = [] } = operation;
  const credentialHeaders = [credentials].flat().flatMap((each) => ('header' in each ? each.header : []));
  const hasLocation = [status].flat().some((each) => each === 201 || each === 202);

  const requestHeaders = [
    ...fieldNames(operation.headers),
    ...credentialHeaders,
    ...(auth !== 'none' && credentialHeaders.length === 0 ? ['authorization'] : []),
    ...(idempotencyKey === 'header' ? ['idempotency-key'] : []),
    ...(cursor ? ['last-event-id'] : []),
    ...(download ? ['range', 'if-range'] : []),
  ];
  const responseHeaders = [
    ...fieldNames(operation.responseHeaders),
    ...(hasLocation ? ['location'] : []),
    ...(download ? ['content-disposition', 'content-range', 'accept-ranges', 'etag'] : []),
  ];
  return {
    ...(requestHeaders.length > 0 && { requestHeaders }),
    ...(responseHeaders.length > 0 && { responseHeaders }),
  };
}

function fieldNames(schema: Schema | undefined): string[] {
  try {
    const root = (schema && jsonSchemaOf(schema, 'input')) ?? {};
    const names = schemaAlternativesOf(root, root).flatMap(({ properties = {} }) =>
      Object.keys(properties),
    );
    return names.filter((name) => /^[\w!#$%&'*+.^`|~-]+$/.test(name));
  } catch {
    // The schema cannot be converted to JSON Schema, so the route's `cors` has to list its headers
    // explicitly.
    return [];
  }
}
