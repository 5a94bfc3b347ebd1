import { type GatewayConfig, gatewayProblems, pathText } from '../../../operations/topology/index.ts';
import { JsonSyntaxError, JsonText, type TextPosition } from './json-text.ts';

export type ParsedGatewayConfig =
  | { readonly ok: true; readonly config: GatewayConfig }
  | { readonly ok: false; readonly problems: readonly TextProblem[] };

/** A config error with its source position. */
export interface TextProblem extends TextPosition {
  readonly message: string;
}

/** Parses a gateway config: an object with `routes`, or just the list of routes. */
export function parseGatewayConfig(text: string): ParsedGatewayConfig {
  try {
    const json = new JsonText(text);
    const isShort = Array.isArray(json.value);
    const config = isShort ? { routes: json.value } : json.value;
    const problems = gatewayProblems(config).map(({ path, atKey, message }): TextProblem => {
      const place = isShort ? path.slice(1) : path;
      const what = pathText(place);
      return { ...json.positionOf(place, atKey), message: what === '' ? message : `${what}: ${message}` };
    });
    return problems.length === 0 ? { ok: true, config: config as GatewayConfig } : { ok: false, problems };
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    return { ok: false, problems: [{ ...error.position, message: `${error.message}.` }] };
  }
}

/** Formats a problem as `gateway.json:3:15 routes[0].prefix: must be ...`, which terminals make a link. */
export function problemLine(file: string, { line, column, message }: TextProblem): string {
  return `${file}:${line}:${column} ${message}`;
}
