import {
  type ExpectedHttpOutcome,
  expectedBadRequestOutcome,
  expectedForwardedOutcome,
  expectedForwardThenCloseOutcome,
  expectedRejectionWithStatus,
} from './case.ts';

export type ServerUnderTestKind = 'reader' | 'service' | 'gateway';

export interface HttpConformanceDeviation {
  readonly expected: ExpectedHttpOutcome;
  readonly why: string;
}

const differences = (
  ...groups: readonly (readonly [why: string, expected: ExpectedHttpOutcome, names: readonly string[]])[]
): ReadonlyMap<string, HttpConformanceDeviation> =>
  new Map(groups.flatMap(([why, expected, names]) => names.map((name) => [name, { expected, why }])));

/**
 * The conformance cases in which a server under test deviates from the expected outcome, and why that is
 * harmless.
 */
export const knownHttpConformanceDeviations: Readonly<
  Record<ServerUnderTestKind, ReadonlyMap<string, HttpConformanceDeviation>>
> = {
  reader: differences([
    'It only reads: which paths and methods there are is decided behind it.',
    expectedForwardedOutcome,
    [
      ...['backslash in the path', 'NUL in the path, percent-encoded'],
      ...['path that hides where it leads', 'asterisk with OPTIONS', 'CONNECT'],
      ...['TRACE', 'TRACE with a secret', 'TRACE with a body'],
      ...['method in small letters', 'method that nobody knows'],
    ],
  ]),
  gateway: differences([
    'It speaks HTTP/2 for gRPC, so its answer is none of HTTP/1.1.',
    expectedRejectionWithStatus(0),
    ['HTTP/2 with its preface'],
  ]),
  service: differences(
    [
      'The parser of node:http ignores it, and ends the request where every other parser does.',
      expectedForwardedOutcome,
      [
        ...['two spaces behind the method', 'two spaces behind the target', 'behind an empty line of LF'],
        ...['fragment', 'Host in a trailer'],
      ],
    ],
    [
      'The parser of node:http reads decimal digits. Only who passes them on must doubt them.',
      expectedForwardedOutcome,
      ['length 005', 'length 00', 'length 010, which some take for 8'],
    ],
    [
      'The parser of node:http takes it; the connection is closed after its response.',
      expectedForwardThenCloseOutcome,
      ['no version', 'HTTP/2.0 without its preface', 'chunked in HTTP/1.0'],
    ],
    [
      'It was read without doubt, so that the connection can go on.',
      { ...expectedBadRequestOutcome, next: 'answered' },
      [
        ...['no Host', 'Host twice', 'Host twice, the same', 'two hosts in one', 'Host with a user'],
        ...['Host with a path', 'Host with white space', 'Host with two ports', 'empty Host'],
        ...['another scheme', 'a user in the target'],
      ],
    ],
    [
      'It is a path that the service does not have.',
      { ...expectedRejectionWithStatus(404), next: 'answered' },
      ['asterisk with GET', 'asterisk with OPTIONS'],
    ],
    [
      'It is a path like any other where none leads to another service.',
      expectedForwardedOutcome,
      [...['backslash in the path', 'NUL in the path, percent-encoded'], 'path that hides where it leads'],
    ],
    [
      'It is a method that the path does not have.',
      { ...expectedRejectionWithStatus(405), next: 'answered' },
      ['TRACE', 'TRACE with a secret', 'TRACE with a body'],
    ],
    [
      'The parser of node:http knows 1.0 and 1.1 only.',
      expectedBadRequestOutcome,
      ['HTTP/9.9', 'HTTP/1.2, read as 1.1'],
    ],
    ['A service takes keys and cookies that are longer.', expectedForwardedOutcome, ['a cookie of 64 KB']],
    [
      'The parser of node:http has a status of its own for it.',
      expectedRejectionWithStatus(413),
      ['extension of 64 KB'],
    ],
  ),
};
