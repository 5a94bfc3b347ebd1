import type { ServiceDefinition } from '../define.ts';
import type { StartOptions } from '../lifecycle/running.ts';
import { type ServiceUnderTest, startUnderTest } from './service-under-test.ts';

/** The service that the current test has started. */
export let subject: ServiceUnderTest | undefined;

export async function start(http?: ServiceDefinition['http'], options: Partial<StartOptions> = {}) {
  subject = await startUnderTest(http === undefined ? {} : { http }, options);
  return subject;
}

export async function stop(): Promise<void> {
  await subject?.stop();
}

export async function ask(path: string, init: RequestInit = {}) {
  const answer = await fetch(subject?.url(path) ?? '', init);
  const text = await answer.text();
  return {
    status: answer.status,
    headers: answer.headers,
    body: text === '' ? undefined : JSON.parse(text),
  };
}
