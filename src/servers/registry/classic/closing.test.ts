import { expect, it } from 'vitest';
import { createLogger } from '../../../foundation/telemetry/index.ts';
import { EmbeddedStore, type PutOutcome } from '../../../network/registry/index.ts';
import { testHost } from '../testing/registry-under-test.ts';
import { ProbedInstanceRegistry } from './classic-registry.ts';
import type { RemoveRegistrationOutcome, StoredInstanceRegistration } from './enrolments.ts';
import { LocalRegistrationStore } from './local-enrolments.ts';
import { parseInstanceRegistration } from './registration.ts';
import { FakeHealthProbeTarget } from './testing/classic-under-test.ts';

/** A registration store whose removals block until the test releases them. */
class SlowEnrolments extends LocalRegistrationStore {
  readonly asked = Promise.withResolvers<void>();
  readonly answer = Promise.withResolvers<void>();

  override async remove(
    enrolment: Pick<StoredInstanceRegistration, 'id' | 'incarnation'>,
  ): Promise<RemoveRegistrationOutcome> {
    this.asked.resolve();
    await this.answer.promise;
    return super.remove(enrolment);
  }
}

it('ClassicRegistry.close waits for a pending enrolment removal', async () => {
  const store = new EmbeddedStore({ host: testHost, warmingMs: 0 });
  const enrolments = new SlowEnrolments();
  const log = createLogger({ format: 'text', level: 'info', write: () => {} });
  const classic = await ProbedInstanceRegistry.start({ host: testHost, log, store, enrolments });
  const server = await FakeHealthProbeTarget.start();
  const { service, id, ...given } = parseInstanceRegistration({ host: server.host, type: 'authen' });
  expect(await classic.register({ service, id, ...given })).toEqual({ result: 'registered' });
  // This incarnation is newer than any other, so it takes over the id from the probed instance.
  const incarnation = 'zzzzzzzzz-00000000';
  const instance = { id, incarnation, host: '127.0.0.1', port: 9, state: 'ready', weight: 1 } as const;
  await new Promise<PutOutcome>((done) => store.put({ service, instance, leaseMs: 60_000 }, done));
  await enrolments.asked.promise;
  let isClosed = false;
  const closed = classic.close().then(() => {
    isClosed = true;
  });
  await new Promise((resolve) => setImmediate(resolve));
  expect(isClosed).toBe(false);
  enrolments.answer.resolve();
  await closed;
  expect(await enrolments.list()).toEqual({ result: 'kept', enrolments: [] });
  store.close();
  await server.die();
});
