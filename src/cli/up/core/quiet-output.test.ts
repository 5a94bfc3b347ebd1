import { expect, test } from 'vitest';
import { isHiddenWhenQuiet } from './quiet-output.ts';

const at = '2026-02-03 19:19:40';
const missingInstance = 'error="No instance of authen is registered and ready."';

test.each([
  [`${at} INFO service=kvs listening port=1`, { starting: true, running: true, shown: false }],
  ['{"level":"info","msg":"leader"}', { starting: true, running: true, shown: false }],
  [`${at} WARN service=chat ${missingInstance}`, { starting: true, running: false, shown: false }],
  [`${at} WARN service=kvs process paused paused_ms=313`, { starting: true, running: false, shown: false }],
  [`${at} ERROR service=chat ${missingInstance}`, { starting: false, running: false, shown: false }],
  [`${at} WARN error="The certificate expires soon."`, { starting: false, running: false, shown: false }],
  ['TypeError: x is not a function', { starting: false, running: false, shown: false }],
])('%s is hidden: %o', (line, expected) => {
  expect({
    starting: isHiddenWhenQuiet(line, { isStarting: true, isServiceShown: true }),
    running: isHiddenWhenQuiet(line, { isStarting: false, isServiceShown: false }),
    shown: isHiddenWhenQuiet(line, { isStarting: false, isServiceShown: true }),
  }).toEqual(expected);
});
