import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { httpConformanceAcceptance } from './testing/acceptance.ts';
import { httpConformanceCases } from './testing/cases/index.ts';
import { startGatewayUnderTest } from './testing/gateway-subject.ts';
import { knownHttpConformanceDeviations } from './testing/otherwise.ts';
import { startParserOnlyServer } from './testing/reader-subject.ts';
import { startEchoService } from './testing/service-subject.ts';

httpConformanceAcceptance('reader', startParserOnlyServer);
httpConformanceAcceptance('service', startEchoService);
httpConformanceAcceptance('gateway', startGatewayUnderTest);

it('conformance cases have unique names, and every deviation names an existing case', () => {
  const names = new Set(httpConformanceCases.map(({ name }) => name));
  expect(names.size).toBe(httpConformanceCases.length);
  const differing = Object.values(knownHttpConformanceDeviations).flatMap((rows) => [...rows.keys()]);
  expect(differing.filter((name) => !names.has(name))).toEqual([]);
});

it('docs/internals/http-conformance.md lists every deviation of a service', () => {
  const page = new URL('../../../../docs/internals/http-conformance.md', import.meta.url);
  const rows = readFileSync(page, 'utf8').split('\n');
  const groups = Map.groupBy(knownHttpConformanceDeviations.service, ([, { why }]) => why);
  const expected = [...groups].map(([why, differences]) => {
    const names = differences.map(([name]) => name).join(' · ');
    return `| ${names} | ${differences[0]?.[1].expected.status.join(', ')} | ${why} |`;
  });
  expect(rows.filter((row) => expected.includes(row))).toEqual(expected);
});
