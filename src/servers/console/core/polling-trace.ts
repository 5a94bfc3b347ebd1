/** The trace of the console's own polling, which is not sampled, and not listed even if a poll fails. */
export const pollingTraceId = '0000000000000000000000000000c0de';

export const pollingHeaders = { traceparent: `00-${pollingTraceId}-000000000000c0de-00` };
