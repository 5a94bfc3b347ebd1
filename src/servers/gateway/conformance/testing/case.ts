/** What must come of a request. */
export interface Expected {
  /** The allowed response statuses; more than one where the RFC leaves a choice. */
  readonly status: readonly number[];
  /** Whether an upstream may get it whole. What is refused never is. */
  readonly reaches: boolean;
  /** The next request on the connection gets its own response, or none; undefined: whichever. */
  readonly next: 'answered' | 'closed' | undefined;
}

export interface Case {
  readonly name: string;
  /** Where the rule stands: RFC and section. */
  readonly rule: string;
  /** A character a byte. Of several parts each is sent when the one before it has been read. */
  readonly sent: string | readonly string[];
  readonly expected: Expected;
  /** The body that the upstream must have heard. */
  readonly heard?: string;
}

export const identityTokens: Expected = { status: [200], reaches: true, next: 'answered' };
export const passesLast: Expected = { ...identityTokens, next: 'closed' };
export const refusedWith = (...status: number[]): Expected => ({ status, reaches: false, next: 'closed' });
export const refused: Expected = refusedWith(400);

export const host = 'Host: probe';

export const head = (...lines: readonly string[]): string => `${lines.join('\r\n')}\r\n\r\n`;

export const get = (...fields: readonly string[]): string => head('GET /probe HTTP/1.1', host, ...fields);

/** With `hello` for a body. */
export const post = (...fields: readonly string[]): string =>
  `${head('POST /probe HTTP/1.1', host, ...fields)}hello`;

export const chunked = (body: string): string =>
  head('POST /probe HTTP/1.1', host, 'Transfer-Encoding: chunked') + body;

/** Many rows of one rule and outcome: name and bytes. */
export function rows(
  rule: string,
  expected: Expected,
  sent: Readonly<Record<string, string | readonly string[]>>,
): Case[] {
  return Object.entries(sent).map(([name, sent]) => ({ name, rule, sent, expected }));
}
