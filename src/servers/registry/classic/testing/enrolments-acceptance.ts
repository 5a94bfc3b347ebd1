import { describe, expect, it } from 'vitest';
import { limits } from '../../../../network/registry/index.ts';
import type { Enrolment, EnrolmentStore } from '../enrolments.ts';
import { type Closable, testsWithFixture } from './on-stage.ts';

/** The fixture that the acceptance suite runs against. */
export interface EnrolmentsFixture extends Closable {
  /** The store under test, which is initially empty. */
  readonly enrolments: EnrolmentStore;
  /** Reopens the store as after a restart. It is omitted for a store that is not persistent. */
  readonly reopen?: () => Promise<EnrolmentStore>;
  /** Waits for a result. A simulated fixture advances virtual time here. */
  settle<T>(result: Promise<T>): Promise<T>;
}

export function testEnrolment(port: number, incarnation = 'i1'): Enrolment {
  const host = '127.0.0.1';
  return { service: 'authen', id: `authen@${host}:${port}`, host, port, incarnation };
}

/** The behaviour that every implementation of Enrolments must have in the absence of failures. */
export function enrolmentsAcceptance(name: string, make: () => Promise<EnrolmentsFixture>): void {
  const on = testsWithFixture(make);

  describe(`Enrolments: ${name}`, () => {
    it(
      'keeps one enrolment per id, the latest one added',
      on(async (stage) => {
        const { enrolments, settle } = stage;
        expect(await storedEnrolments(stage)).toEqual([]);
        expect(await settle(enrolments.add(testEnrolment(1)))).toEqual({ result: 'added' });
        expect(await settle(enrolments.add(testEnrolment(2)))).toEqual({ result: 'added' });
        expect(await settle(enrolments.add(testEnrolment(1, 'i2')))).toEqual({ result: 'added' });
        expect(await storedEnrolments(stage)).toEqual([testEnrolment(1, 'i2'), testEnrolment(2)]);
      }),
    );

    it(
      'removes an enrolment only if its incarnation matches',
      on(async (stage) => {
        const { enrolments, settle } = stage;
        await settle(enrolments.add(testEnrolment(1)));
        await settle(enrolments.add(testEnrolment(1, 'i2')));
        expect(await settle(enrolments.remove(testEnrolment(1)))).toEqual({ result: 'absent' });
        expect(await settle(enrolments.remove(testEnrolment(3)))).toEqual({ result: 'absent' });
        expect(await storedEnrolments(stage)).toEqual([testEnrolment(1, 'i2')]);
        expect(await settle(enrolments.remove(testEnrolment(1, 'i2')))).toEqual({ result: 'removed' });
        expect(await settle(enrolments.remove(testEnrolment(1, 'i2')))).toEqual({ result: 'absent' });
        expect(await storedEnrolments(stage)).toEqual([]);
      }),
    );

    it(
      'applies concurrent changes in order',
      on(async (stage) => {
        const { enrolments, settle } = stage;
        const ports = Array.from({ length: 20 }, (_, index) => index + 1);
        const added = Promise.all(ports.map((port) => enrolments.add(testEnrolment(port))));
        const removed = Promise.all(ports.slice(10).map((port) => enrolments.remove(testEnrolment(port))));
        expect(new Set((await settle(added)).map(({ result }) => result))).toEqual(new Set(['added']));
        expect(new Set((await settle(removed)).map(({ result }) => result))).toEqual(new Set(['removed']));
        expect(await storedEnrolments(stage)).toEqual(
          ports.slice(0, 10).map((port) => testEnrolment(port)),
        );
      }),
    );

    it(
      'keeps enrolments across a restart, if the store is persistent',
      on(async (stage) => {
        const { enrolments, settle, reopen } = stage;
        await settle(enrolments.add(testEnrolment(1)));
        await settle(enrolments.add(testEnrolment(2)));
        await settle(enrolments.remove(testEnrolment(1)));
        const after = reopen === undefined ? enrolments : await settle(reopen());
        expect(await storedEnrolments({ ...stage, enrolments: after })).toEqual([testEnrolment(2)]);
      }),
    );
  });
}

/** Checks the enrolment limit. It is separate because a thousand writes to a disk are slow. */
export async function checkEnrolmentLimit({ enrolments, settle }: EnrolmentsFixture): Promise<void> {
  for (let port = 1; port <= limits.enrolmentsMax; port++) {
    expect(await settle(enrolments.add(testEnrolment(port)))).toEqual({ result: 'added' });
  }
  expect(await settle(enrolments.add(testEnrolment(5000)))).toEqual({ result: 'full' });
  expect(await settle(enrolments.add(testEnrolment(1, 'i2')))).toEqual({ result: 'added' });
  expect(await settle(enrolments.remove(testEnrolment(2)))).toEqual({ result: 'removed' });
  expect(await settle(enrolments.add(testEnrolment(5000)))).toEqual({ result: 'added' });
}

/** Lists the enrolments, sorted by port. */
export async function storedEnrolments({
  enrolments,
  settle,
}: EnrolmentsFixture): Promise<readonly Enrolment[]> {
  const outcome = await settle(enrolments.list());
  if (outcome.result === 'failed') throw new Error(outcome.why);
  return [...outcome.enrolments].sort((left, right) => left.port - right.port);
}
