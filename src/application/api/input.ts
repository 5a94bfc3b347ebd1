import { type Schema, type Validated, validateJson } from '../../foundation/schema/index.ts';
import type { EndpointRequest } from '../service/index.ts';
import type { Binding } from './contract.ts';
import { exactParameter, textOf, urlReader } from './url.ts';

type Request = Pick<EndpointRequest, 'params' | 'query' | 'body'>;

/** Assembles an input as JSON from the path, and the query or the body: once for each branch of a union. */
type InputReader = (request: Request) => readonly unknown[];

export function inputReader(binding: Binding): InputReader {
  const { params, hasBody, operation } = binding;
  if (operation.input === undefined) return () => [undefined];
  if (hasBody && params.length === 0) return ({ body }) => [body];
  const read = urlReader(binding);
  return (request) => {
    const { body = {} } = hasBody ? request : {};
    if (typeof body !== 'object' || body === null || Array.isArray(body)) return [body];
    const exact = exactFieldsOf(request);
    const readings = exact ? [exact] : read({ ...(hasBody ? {} : request.query), ...request.params });
    return readings.map((fields) => ({ ...body, ...fields }));
  };
}

/** The fields must agree with the path, on which the gateway and hooks may have based a decision. */
function exactFieldsOf({ query, params }: Request): object | undefined {
  const text = query[exactParameter];
  if (typeof text !== 'string') return undefined;
  try {
    const fields = JSON.parse(text);
    const agrees = Object.entries(params).every(([name, segment]) => textOf(fields[name]) === segment);
    return agrees && typeof fields === 'object' ? fields : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the first reading that the schema accepts, or else the one with the fewest problems. */
export async function acceptedInput(
  schema: Schema | undefined,
  readings: readonly unknown[],
): Promise<{ readonly sent: unknown; readonly input: Validated<unknown> }> {
  let best: { sent: unknown; input: Validated<unknown> } = { sent: undefined, input: { value: undefined } };
  if (schema === undefined) return best;
  for (const sent of readings) {
    const input = await validateJson(schema, sent);
    if (input.problems === undefined) return { sent, input };
    if (input.problems.length < (best.input.problems?.length ?? Infinity)) best = { sent, input };
  }
  return best;
}
