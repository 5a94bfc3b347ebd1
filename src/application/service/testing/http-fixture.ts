import type { ServiceDefinition } from '../define.ts';
import type { StartOptions } from '../lifecycle/running.ts';
import { type ServiceUnderTest, startUnderTest } from './service-under-test.ts';

/** The service that the current test has started. */
export let currentTestService: ServiceUnderTest | undefined;

export async function startCurrentTestService(
  http?: ServiceDefinition['http'],
  options: Partial<StartOptions> = {},
) {
  currentTestService = await startUnderTest(http === undefined ? {} : { http }, options);
  return currentTestService;
}

export async function stopCurrentTestService(): Promise<void> {
  await currentTestService?.stop();
}

export async function fetchFromCurrentTestService(path: string, init: RequestInit = {}) {
  const answer = await fetch(currentTestService?.url(path) ?? '', init);
  const text = await answer.text();
  return {
    status: answer.status,
    headers: answer.headers,
    body: text === '' ? undefined : JSON.parse(text),
  };
}
