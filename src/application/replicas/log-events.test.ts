import { beforeEach, expect, it } from 'vitest';
import { createLogger } from '../../foundation/telemetry/index.ts';
import type { LogEvent } from '../../storage/replicated-log/index.ts';
import { logRaftEvents } from './log-events.ts';

let lines: string[];
let observe: ReturnType<typeof logRaftEvents>;

beforeEach(() => {
  lines = [];
  const write = (line: string): void =>
    void lines.push(line.slice(line.indexOf('orders ') + 'orders '.length));
  observe = logRaftEvents(createLogger({ format: 'text', level: 'info', service: 'orders', write }));
});

const refused = (address: string): LogEvent => ({
  type: 'link',
  event: { type: 'refused', address, there: false, reason: 'key-wrong', why: 'The key is wrong.' },
});

it('logs a new leader and a step-down', () => {
  observe({ type: 'leader', id: 3, term: 7 });
  observe({ type: 'stepped-down', term: 8, why: 'a later term' });
  expect(lines).toEqual(['leader id=3 term=7\n', 'stepped down term=8 because="a later term"\n']);
});

it('logs repeated elections once per term', () => {
  for (const term of [8, 8, 8, 9]) observe({ type: 'election', term, cause: 'timeout' });
  expect(lines).toEqual([
    'election started term=8 because=timeout\n',
    'election started term=9 because=timeout\n',
  ]);
});

it('logs a compaction failure once until a compaction succeeds', () => {
  const failure = { kind: 'full', message: 'ENOSPC' } as const;
  const failed = (): void => {
    observe({ type: 'snapshot-failed', position: 1, failure });
    observe({ type: 'snapshot-failed', message: 'ENOSPC' });
  };
  for (let time = 0; time < 3; time++) failed();
  expect(lines).toEqual(['error="Journal compaction failed: ENOSPC"\n']);
  observe({ type: 'snapshot', position: 1, bytes: 1, durationMs: 1 });
  failed();
  expect(lines).toHaveLength(2);
});

it('logs the repeated refusals of a peer once', () => {
  for (let time = 0; time < 3; time++) for (const peer of ['a:1', 'b:1']) observe(refused(peer));
  expect(lines).toEqual(
    ['a:1', 'b:1'].map(
      (peer) => `peer refused peer=${peer} by="this replica" reason=key-wrong error="The key is wrong."\n`,
    ),
  );
});
