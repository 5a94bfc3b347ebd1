import { describe, expect, it } from 'vitest';
import { limits } from '../../../../network/registry/index.ts';
import type { RegistrationStore, StoredInstanceRegistration } from '../enrolments.ts';
import { type Closable, createFixtureTestWrapper } from './on-stage.ts';

/** The fixture that the acceptance suite runs against. */
export interface RegistrationStoreFixture extends Closable {
  /** The store under test, which is initially empty. */
  readonly enrolments: RegistrationStore;
  /** Reopens the store as after a restart. It is omitted for a store that is not persistent. */
  readonly reopen?: () => Promise<RegistrationStore>;
  /** Waits for a result. A simulated fixture advances virtual time here. */
  settle<T>(result: Promise<T>): Promise<T>;
}

export function testInstanceRegistration(port: number, incarnation = 'i1'): StoredInstanceRegistration {
  const host = '127.0.0.1';
  return { service: 'authen', id: `authen@${host}:${port}`, host, port, incarnation };
}

/** The behaviour that every `RegistrationStore` must have in the absence of failures. */
export function registrationStoreAcceptance(
  name: string,
  make: () => Promise<RegistrationStoreFixture>,
): void {
  const on = createFixtureTestWrapper(make);

  describe(`Enrolments: ${name}`, () => {
    it(
      'keeps one enrolment per id, the latest one added',
      on(async (stage) => {
        const { enrolments, settle } = stage;
        expect(await listStoredRegistrations(stage)).toEqual([]);
        expect(await settle(enrolments.add(testInstanceRegistration(1)))).toEqual({ result: 'added' });
        expect(await settle(enrolments.add(testInstanceRegistration(2)))).toEqual({ result: 'added' });
        expect(await settle(enrolments.add(testInstanceRegistration(1, 'i2')))).toEqual({
          result: 'added',
        });
        expect(await listStoredRegistrations(stage)).toEqual([
          testInstanceRegistration(1, 'i2'),
          testInstanceRegistration(2),
        ]);
      }),
    );

    it(
      'removes an enrolment only if its incarnation matches',
      on(async (stage) => {
        const { enrolments, settle } = stage;
        await settle(enrolments.add(testInstanceRegistration(1)));
        await settle(enrolments.add(testInstanceRegistration(1, 'i2')));
        expect(await settle(enrolments.remove(testInstanceRegistration(1)))).toEqual({ result: 'absent' });
        expect(await settle(enrolments.remove(testInstanceRegistration(3)))).toEqual({ result: 'absent' });
        expect(await listStoredRegistrations(stage)).toEqual([testInstanceRegistration(1, 'i2')]);
        expect(await settle(enrolments.remove(testInstanceRegistration(1, 'i2')))).toEqual({
          result: 'removed',
        });
        expect(await settle(enrolments.remove(testInstanceRegistration(1, 'i2')))).toEqual({
          result: 'absent',
        });
        expect(await listStoredRegistrations(stage)).toEqual([]);
      }),
    );

    it(
      'applies concurrent changes in order',
      on(async (stage) => {
        const { enrolments, settle } = stage;
        const ports = Array.from({ length: 20 }, (_, index) => index + 1);
        const added = Promise.all(ports.map((port) => enrolments.add(testInstanceRegistration(port))));
        const removed = Promise.all(
          ports.slice(10).map((port) => enrolments.remove(testInstanceRegistration(port))),
        );
        expect(new Set((await settle(added)).map(({ result }) => result))).toEqual(new Set(['added']));
        expect(new Set((await settle(removed)).map(({ result }) => result))).toEqual(new Set(['removed']));
        expect(await listStoredRegistrations(stage)).toEqual(
          ports.slice(0, 10).map((port) => testInstanceRegistration(port)),
        );
      }),
    );

    it(
      'keeps enrolments across a restart, if the store is persistent',
      on(async (stage) => {
        const { enrolments, settle, reopen } = stage;
        await settle(enrolments.add(testInstanceRegistration(1)));
        await settle(enrolments.add(testInstanceRegistration(2)));
        await settle(enrolments.remove(testInstanceRegistration(1)));
        const after = reopen === undefined ? enrolments : await settle(reopen());
        expect(await listStoredRegistrations({ ...stage, enrolments: after })).toEqual([
          testInstanceRegistration(2),
        ]);
      }),
    );
  });
}

/**
 * Checks the limit on the number of registrations. It is a separate check because a thousand writes to a disk
 * are slow.
 */
export async function checkRegistrationLimit({
  enrolments,
  settle,
}: RegistrationStoreFixture): Promise<void> {
  for (let port = 1; port <= limits.enrolmentsMax; port++) {
    expect(await settle(enrolments.add(testInstanceRegistration(port)))).toEqual({ result: 'added' });
  }
  expect(await settle(enrolments.add(testInstanceRegistration(5000)))).toEqual({ result: 'full' });
  expect(await settle(enrolments.add(testInstanceRegistration(1, 'i2')))).toEqual({ result: 'added' });
  expect(await settle(enrolments.remove(testInstanceRegistration(2)))).toEqual({ result: 'removed' });
  expect(await settle(enrolments.add(testInstanceRegistration(5000)))).toEqual({ result: 'added' });
}

/** Lists the stored registrations, sorted by port. */
export async function listStoredRegistrations({
  enrolments,
  settle,
}: RegistrationStoreFixture): Promise<readonly StoredInstanceRegistration[]> {
  const outcome = await settle(enrolments.list());
  if (outcome.result === 'failed') throw new Error(outcome.why);
  return [...outcome.enrolments].sort((left, right) => left.port - right.port);
}
