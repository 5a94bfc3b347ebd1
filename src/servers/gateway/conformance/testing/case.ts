/** The expected outcome of a request. */
export interface ExpectedHttpOutcome {
  /** The allowed response statuses; more than one where the RFC leaves a choice. */
  readonly status: readonly number[];
  /** Whether the complete request may reach the upstream. A rejected request never does. */
  readonly reaches: boolean;
  /** Whether the next request on the connection gets a response or a close. Undefined allows either. */
  readonly next: 'answered' | 'closed' | undefined;
}

export interface HttpConformanceCase {
  readonly name: string;
  /** The RFC and section that state the rule. */
  readonly rule: string;
  /** One character per byte. With several parts, each is sent after the previous one has been read. */
  readonly sent: string | readonly string[];
  readonly expected: ExpectedHttpOutcome;
  /** The body that the upstream must receive. */
  readonly heard?: string;
}

export const expectedForwardedOutcome: ExpectedHttpOutcome = {
  status: [200],
  reaches: true,
  next: 'answered',
};
export const expectedForwardThenCloseOutcome: ExpectedHttpOutcome = {
  ...expectedForwardedOutcome,
  next: 'closed',
};
export const expectedRejectionWithStatus = (...status: number[]): ExpectedHttpOutcome => ({
  status,
  reaches: false,
  next: 'closed',
});
export const expectedBadRequestOutcome: ExpectedHttpOutcome = expectedRejectionWithStatus(400);

export const testHostHeaderLine = 'Host: probe';

export const rawHttpHead = (...lines: readonly string[]): string => `${lines.join('\r\n')}\r\n\r\n`;

export const rawGetRequest = (...fields: readonly string[]): string =>
  rawHttpHead('GET /probe HTTP/1.1', testHostHeaderLine, ...fields);

/** Builds a POST request with the body `hello`. */
export const rawPostRequest = (...fields: readonly string[]): string =>
  `${rawHttpHead('POST /probe HTTP/1.1', testHostHeaderLine, ...fields)}hello`;

export const rawChunkedRequest = (body: string): string =>
  rawHttpHead('POST /probe HTTP/1.1', testHostHeaderLine, 'Transfer-Encoding: chunked') + body;

/** Builds cases that share a rule and an outcome, each from a name and its bytes. */
export function conformanceCasesForRfcRule(
  rule: string,
  expected: ExpectedHttpOutcome,
  sent: Readonly<Record<string, string | readonly string[]>>,
): HttpConformanceCase[] {
  return Object.entries(sent).map(([name, sent]) => ({ name, rule, sent, expected }));
}
