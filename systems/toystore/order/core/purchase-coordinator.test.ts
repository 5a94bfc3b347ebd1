import { beforeEach, describe, expect, it } from 'vitest';
import { idempotencyDigestOf } from '../digest.ts';
import { limits } from '../limits.ts';
import { PurchaseCoordinator } from './purchase-coordinator.ts';
import { PurchaseCoordinatorUnderTest } from './testing/scene.ts';

let scene: PurchaseCoordinatorUnderTest;

beforeEach(() => {
  scene = new PurchaseCoordinatorUnderTest();
});

describe('a purchase', () => {
  it('a purchase logs its intent, takes stock, logs its outcome and then responds', () => {
    scene.order(1, 'a');
    expect(scene.news()).toBe('propose intent');
    scene.commit();
    expect(scene.news()).toBe('take 1 below 1');
    scene.answer('taken');
    expect(scene.news()).toBe('propose accepted');
    scene.commit();
    expect(scene.news()).toBe('tell 1 accepted 0');
    expect(scene.coordinator.isIdle).toBe(true);
  });

  it('a purchase is refused when the catalog has too little stock', () => {
    scene.order(1, 'a');
    scene.commit();
    scene.answer('refused');
    scene.commit();
    expect(scene.news()).toContain('tell 1 refused not-enough-stock');
  });

  it('a purchase keeps its key from one of another quantity, while it is pending and afterwards', () => {
    const other = { key: idempotencyDigestOf('a'), name: 'Tux', quantity: 2, offset: 0, untilMs: 60_000 };
    scene.order(1, 'a');
    scene.step({ type: 'ordered', ticket: 2, ...other });
    expect(scene.news()).toBe('propose intent, tell 2 failed key-reused');

    scene.commit();
    scene.answer('taken');
    scene.commit();
    scene.step({ type: 'ordered', ticket: 3, ...other });
    expect(scene.news()).toContain('tell 1 accepted 0, tell 3 failed key-reused');
  });

  it('a purchase is shared by all requests with its key, at any stage', () => {
    scene.order(1, 'a');
    scene.order(2, 'a');
    scene.commit();
    scene.order(3, 'a');
    scene.answer('taken');
    scene.order(4, 'a');
    scene.commit();
    scene.order(5, 'a');
    expect(scene.news()).toBe(
      'propose intent, take 1 below 1, propose accepted, tell 1 accepted 0, tell 2 accepted 0, ' +
        'tell 3 accepted 0, tell 4 accepted 0, tell 5 accepted 0',
    );
  });

  it('a purchase is not accepted after its client disconnects, until a retry arrives', () => {
    scene.order(1, 'a');
    scene.commit();
    scene.step({ type: 'left', ticket: 1 });
    scene.news();
    scene.answer('taken');
    scene.tick(limits.orphanMs / 2);
    expect(scene.news()).toBe('');
    scene.order(2, 'a');
    scene.commit();
    expect(scene.news()).toBe('propose accepted, tell 2 accepted 0');
  });

  it('a purchase is redirected when leadership is lost, even midway', () => {
    scene.order(1, 'a');
    scene.commit();
    scene.news();
    scene.step({ type: 'following' });
    scene.order(2, 'b');
    scene.answer('taken');
    expect(scene.news()).toBe('tell 1 elsewhere, tell 2 elsewhere');
  });

  it('a purchase has an unknown outcome when leadership is lost after its acceptance is proposed', () => {
    scene.order(1, 'a');
    scene.commit();
    scene.answer('taken');
    scene.order(2, 'b');
    scene.news();
    scene.step({ type: 'following' });
    expect(scene.news()).toBe('tell 1 elsewhere, perhaps made, tell 2 elsewhere');
  });
});

describe('a purchase that times out', () => {
  beforeEach(() => {
    scene.order(1, 'a', 1_000);
    scene.commit();
    scene.news();
  });

  it('a timed-out purchase fails once its abandonment commits, and retries the release', () => {
    scene.tick(999);
    expect(scene.news()).toBe('');
    scene.tick(1);
    expect(scene.news()).toBe('propose abandoned');
    scene.commit();
    expect(scene.news()).toBe('tell 1 failed late, release 1');
    scene.answer('unanswered');
    scene.tick(limits.catalogRestMs - 1);
    expect(scene.news()).toBe('');
    scene.tick(1);
    expect(scene.news()).toBe('release 1');
    scene.answer('released');
    scene.commit();
    expect(scene.news()).toBe('propose released');
    expect(scene.coordinator.isIdle).toBe(true);
  });

  it('a purchase is not revived by a late catalog response', () => {
    scene.tick(1_000);
    scene.answer('taken');
    scene.commit();
    expect(scene.news()).toBe('propose abandoned, tell 1 failed late, release 1');
    scene.order(2, 'a');
    scene.commit();
    expect(scene.news()).toBe('propose intent, take 3 below 1');
  });
});

describe('a new leader', () => {
  beforeEach(() => {
    scene.order(1, 'a');
    scene.order(2, 'b');
    scene.commit();
    scene.coordinator = new PurchaseCoordinator(scene.book);
    scene.news();
    scene.step({ type: 'leading' });
  });

  it('a new leader resumes the purchases that a client retries and abandons the others', () => {
    scene.tick(limits.orphanMs - 1);
    expect(scene.news()).toBe('');
    scene.order(3, 'b');
    expect(scene.news()).toBe('take 2 below 1');
    scene.tick(1);
    scene.commit();
    expect(scene.news()).toBe('propose abandoned, release 1');
    expect(scene.book.orderWith(idempotencyDigestOf('b'))).toBeUndefined();
  });
});

describe('a proposal that the log refuses', () => {
  it('a purchase fails without side effects when the log refuses its intent', () => {
    scene.order(1, 'a');
    scene.refuse('full');
    expect(scene.news()).toBe('propose intent, tell 1 failed full');
    expect(scene.coordinator.isIdle).toBe(true);
  });

  it('the outcome of a purchase is proposed again when the log refuses it', () => {
    scene.order(1, 'a');
    scene.commit();
    scene.answer('taken');
    scene.refuse('busy');
    scene.news();
    scene.tick(limits.tickMs);
    scene.answer('taken');
    scene.commit();
    expect(scene.news()).toBe('take 1 below 1, propose accepted, tell 1 accepted 0');
  });
});

it('probes a failed catalog with one call, then doubles the concurrency', () => {
  for (let ticket = 1; ticket <= 20; ticket++) scene.order(ticket, `${ticket}`);
  scene.commit();
  expect(scene.answer('unanswered')).toBe(20);
  scene.tick(limits.catalogRestMs);
  expect([1, 2, 3, 4].map(() => scene.answer('taken'))).toEqual([1, 2, 4, 8]);
});

it('fails a purchase as busy beyond the concurrency limit', () => {
  for (let ticket = 1; ticket <= limits.purchasesMax; ticket++) scene.order(ticket, `${ticket}`);
  scene.news();
  scene.order(0, 'one more');
  expect(scene.news()).toBe('tell 0 failed busy');
});
