import { expect } from 'vitest';
import { type Api, openApi } from '../../application/api/index.ts';
import { jsonSchemaOf } from '../../application/api/schemas/index.ts';
import { OpenApiValidator } from '../../application/api/testing/openapi/index.ts';
import { must, Prng } from '../../foundation/std/index.ts';
import { generateValueFromSchema, pickRandomChoice } from '../../verification/simulate/index.ts';

export const openApiConformanceSeed = Number(process.env.SEED ?? 1);

const rounds = 40;

type Operation = OpenApiValidator['operations'][number];
type Fields = Record<string, unknown>;

export interface ApiUnderTest {
  /** The base URL of the document's paths. */
  readonly url: string;
  /** Each request uses one of these header sets, such as the credentials of a user. */
  readonly headers?: readonly Readonly<Record<string, string>>[];
  /**
   * Field values that exist in the system, such as the name of a product. Generated inputs reuse them for
   * fields of the same name.
   */
  readonly known?: readonly object[];
}

/** Values that break a type, a bound or an encoding. */
const strange = [
  undefined,
  null,
  true,
  -1,
  0.5,
  1e30,
  '',
  ' ',
  'ü/?%',
  '\0',
  'x'.repeat(3_000),
  [],
  [1],
  {},
];
const strangeBodies = ['', '{', '[]', 'null', '7', '{"__proto__":{}}'];

/**
 * Sends generated requests to each documented operation, half of them deliberately malformed, and expects
 * each response to match the OpenAPI document and not to be a server error. Returns the statuses that each
 * operation has sent.
 */
export async function checkOpenApiConformance(
  api: Api,
  subject: ApiUnderTest,
): Promise<Record<string, number[]>> {
  const documented = new OpenApiValidator(openApi([api]));
  const random = new Prng(openApiConformanceSeed);
  const seen = new Map<string, unknown[]>();
  const statuses: Record<string, number[]> = {};
  for (let round = 0; round < rounds; round++) {
    remember(seen, subject.known);
    for (const operation of documented.operations) {
      const name = operation.operationId.slice(api.name.length + 1);
      const fields = inputFor(api, name, seen, random);
      const isDamaged = round % 2 === 1;
      if (isDamaged)
        fields[pickRandomChoice(random, [...Object.keys(fields), 'other'])] = pickRandomChoice(
          random,
          strange,
        );
      const { target, json } = requestOf(operation, fields);
      const body = isDamaged && json && random.chance(0.3) ? pickRandomChoice(random, strangeBodies) : json;
      const headers = {
        'content-type': 'application/json',
        ...pickRandomChoice(random, subject.headers ?? [{}]),
      };
      const { method } = operation;
      const response = await fetch(subject.url + target, { method, headers, body, redirect: 'manual' });
      const text = await textOf(response);
      const what = `SEED=${openApiConformanceSeed} ${method} ${target} ${body}: ${response.status} ${text}`;
      expect(documented.problemsOf(operation, response, text), what).toEqual([]);
      expect(response.status, what).toBeLessThan(500);
      if (response.ok && response.headers.get('content-type')?.startsWith('application/json'))
        remember(seen, JSON.parse(text));
      statuses[name] = [...new Set(statuses[name]).add(response.status)].sort();
    }
  }
  return statuses;
}

/** Builds a request, with each field in the location that the OpenAPI document specifies. */
function requestOf({ path, parameters = [], requestBody }: Operation, given: Fields) {
  const fields = { ...given };
  const query = new URLSearchParams();
  const written = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));
  let target = path;
  for (const { name, in: place } of parameters.filter((each) => /path|query/.test(each.in))) {
    const value = fields[name];
    delete fields[name];
    // An empty segment would select another route.
    if (place === 'path') target = target.replace(`{${name}}`, encodeURIComponent(written(value) || '-'));
    else if (value !== undefined) for (const item of [value].flat()) query.append(name, written(item));
  }
  return {
    target: query.size > 0 ? `${target}?${query}` : target,
    json: requestBody && JSON.stringify(fields),
  };
}

async function textOf(response: Response): Promise<string> {
  if (!response.headers.get('content-type')?.startsWith('text/event-stream')) return response.text();
  await response.body?.cancel();
  return '';
}

/** Notes the fields of a value, such as the id of something that was created. */
function remember(seen: Map<string, unknown[]>, value: unknown): void {
  for (const [name, field] of typeof value === 'object' && value !== null ? Object.entries(value) : []) {
    if (typeof field === 'object') remember(seen, field);
    else seen.set(name, [...(seen.get(name) ?? []), field]);
  }
}

function inputFor(api: Api, name: string, seen: Map<string, unknown[]>, random: Prng): Fields {
  const { input } = must(api.operations[name], name);
  const schema = input && jsonSchemaOf(input, 'input');
  const known = ({ path }: { readonly path: readonly string[] }): unknown => {
    const field = path.at(-1) ?? '';
    const values = seen.get(field) ?? (/(Id|_id)$/.test(field) ? seen.get('id') : undefined);
    return values && random.chance(0.5) ? pickRandomChoice(random, values) : undefined;
  };
  return { ...(schema && (generateValueFromSchema(schema, { random, known }) as Fields)) };
}
