import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ExpectedHttpOutcome, HttpConformanceCase } from './case.ts';
import { httpConformanceCases } from './cases/index.ts';
import { knownHttpConformanceDeviations, type ServerUnderTestKind } from './otherwise.ts';
import { type ObservedHttpOutcome, type ServerUnderTest, sendConformanceProbe } from './probe.ts';

/** Sends the request of every conformance case to the server under test, and checks the outcome. */
export function httpConformanceAcceptance(
  kind: ServerUnderTestKind,
  start: () => Promise<ServerUnderTest>,
): void {
  describe(`HTTP/1.1 conformance: ${kind}`, () => {
    let subject: ServerUnderTest;
    beforeAll(async () => {
      subject = await start();
    });
    afterAll(() => subject.stop());

    it.each(httpConformanceCases.map((row) => [row.rule, row.name, row] as const))(
      'RFC %s: %s',
      async (_, _name, row) => {
        const expected = knownHttpConformanceDeviations[kind].get(row.name)?.expected ?? row.expected;
        const observed = await sendConformanceProbe(subject, row.sent);
        expect(conformanceViolationsOf(row, expected, observed), JSON.stringify(observed)).toEqual([]);
      },
    );
  });
}

/** Describes each way in which the observed outcome differs from the expected one. */
export function conformanceViolationsOf(
  row: HttpConformanceCase,
  expected: ExpectedHttpOutcome,
  observed: ObservedHttpOutcome,
): string[] {
  const { status, interim, next, heard } = observed;
  const [first = 0, ...more] = status;
  const faults: string[] = [];
  if (!expected.status.includes(first))
    faults.push(`answers ${first}, not ${expected.status.join(' or ')}`);
  // An extra response means that a part of the request was parsed as another request.
  if (more.some((each) => each < 400)) faults.push('answers more than one request');
  if (next === 'waits' || next !== (expected.next ?? next)) faults.push(`the next request: ${next}`);
  if (heard.length !== (expected.reaches && first < 400 ? 1 : 0)) faults.push(`${heard.length} were heard`);
  if (row.heard !== undefined && heard.some(({ body }) => body !== row.heard))
    faults.push('heard otherwise');
  if (interim.length > 0 && !mayBeInformed(row)) faults.push('an interim answer');
  return faults;
}

/** Only an HTTP/1.1 client that asked for it gets 100 Continue. */
function mayBeInformed({ sent }: HttpConformanceCase): boolean {
  return /^\S+ \S+ HTTP\/1\.1\r\n(?:.+\r\n)*Expect: 100-continue\r\n/.test(String(sent));
}
