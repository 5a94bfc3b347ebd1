import { HoldfastError } from '../../../foundation/std/index.ts';
import { type GatewayConfig, gatewayProblems, pathText } from '../../../operations/topology/index.ts';
import { JsonSyntaxError, PositionedJsonDocument, type TextPosition } from './json-text.ts';

/**
 * Parses a gateway config: an object with `routes`, or just the list of routes. Throws `invalid_argument`
 * with a line such as `gateway.json:3:15 routes[0].prefix: must be ...` for each problem.
 */
export function parseGatewayConfig(text: string, file: string): GatewayConfig {
  const at = ({ line, column }: TextPosition): string => `${file}:${line}:${column}`;
  try {
    const json = new PositionedJsonDocument(text);
    const isShort = Array.isArray(json.value);
    const config = isShort ? { routes: json.value } : json.value;
    const lines = gatewayProblems(config).map(({ path, atKey, message }) => {
      const place = isShort ? path.slice(1) : path;
      const what = pathText(place);
      return `${at(json.positionOf(place, atKey))} ${what === '' ? '' : `${what}: `}${message}`;
    });
    if (lines.length > 0) throw new HoldfastError('invalid_argument', lines.join('\n'));
    return config as GatewayConfig;
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    throw new HoldfastError('invalid_argument', `${at(error.position)} ${error.message}.`);
  }
}
