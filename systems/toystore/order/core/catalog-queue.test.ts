import { expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { CatalogRequestQueue } from './catalog-queue.ts';
import { Purchase, type PurchaseStage } from './purchase.ts';

function purchase(stage: PurchaseStage): Purchase {
  return new Purchase({ key: '', name: 'Tux', quantity: 1, request: 1 }, stage, 0);
}

it('prioritizes taking stock without starving releases', () => {
  const queue = new CatalogRequestQueue();
  queue.add(purchase('releasing'));
  const stages: (PurchaseStage | undefined)[] = [];
  for (let turn = 0; turn <= limits.takesBeforeRelease; turn++) {
    queue.add(purchase('wanted'));
    queue.add(purchase('wanted'));
    stages.push(queue.next(0)?.stage);
    queue.completed(true, 0);
  }
  expect(stages.slice(0, -1)).toEqual(Array(limits.takesBeforeRelease).fill('wanted'));
  expect(stages.at(-1)).toBe('releasing');
});
