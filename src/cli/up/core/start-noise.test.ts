import { expect, test } from 'vitest';
import { isRoutineStartupLine } from './start-noise.ts';

const options = { collector: 'http://127.0.0.1:4318', keepsPort: true };
const failedExport = (to) =>
  `2026-02-03 19:19:40 WARN error="Exporting logs to ${to}/v1/logs failed: refused"`;

test.each([
  ['2026-02-03 19:19:40 INFO service=A registered', true],
  ['{"level":"info","msg":"registered"}', true],
  [failedExport(options.collector), true],
  [failedExport('http://127.0.0.1:9'), false],
  ['2026-02-03 19:19:40 INFO service=A listening port=1', false],
  ['2026-02-03 19:19:40 ERROR error="no INFO here"', false],
  ['2026-02-03 19:19:40 WARN error="The registry says nothing of chat: connect ECONNREFUSED"', true],
  ['2026-02-03 19:19:40 WARN error="The registry says nothing of chat: status 401"', false],
  ['plain output', false],
])('%s is hidden during the start: %s', (line, isHidden) => {
  expect(isRoutineStartupLine(line, options)).toBe(isHidden);
});
