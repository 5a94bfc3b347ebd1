import { type PointerEvent, type RefObject, useLayoutEffect, useRef, useState } from 'react';
import { otherTermsOf } from '../../desk/other-terms.tsx';
import { overlap } from '../../desk/periods.ts';
import { overlapText } from '../../desk/placement-form.tsx';
import { t } from '../../foundation/language.ts';
import { ObservableStore } from '../../foundation/store.ts';
import { useShop } from '../../shop/shop.tsx';
import { nameText, spanText } from '../../shop/shop-format.ts';
import {
  type Drop,
  dropAtOrigin,
  dropOf,
  type Grip,
  isAtOrigin,
  isTaken,
  obstacleOf,
  partnerAt,
  withLength,
} from './drops.ts';
import { followGesture, type Point } from './gesture.ts';
import type { GridLayout } from './layout.ts';

type Ghost = Drop & { readonly isReturning?: boolean };

export interface Dragging {
  /** Only the ghost follows the pointer, so that a full day is not rendered again meanwhile. */
  readonly ghost: ObservableStore<Ghost | undefined>;
  /** The drop that waits for its confirmation. */
  readonly pending: Drop | undefined;
  /** Why the last drop was refused, or empty. */
  readonly refusal: string;
  grab(event: PointerEvent, grip: Grip): void;
  springBack(refusal?: string): void;
  finish(): void;
  dismissRefusal(): void;
}

export function useDragging(view: RefObject<HTMLElement | null>, layout: GridLayout): Dragging {
  const shop = useShop();
  const [ghost] = useState(() => new ObservableStore<Ghost | undefined>(undefined));
  const [pending, setPending] = useState<Drop>();
  const [refusal, setRefusal] = useState('');
  // Another desk can change the calendar during a drag.
  const latestLayout = useRef(layout);
  useLayoutEffect(() => {
    latestLayout.current = layout;
  });

  function springBack(reason = ''): void {
    setPending(undefined);
    setRefusal(reason);
    ghost.set(ghost.value && { ...dropAtOrigin(ghost.value), isReturning: true });
  }

  function finish(): void {
    setPending(undefined);
    ghost.set(undefined);
  }

  function release(drop: Drop): void {
    const otherMinutes = otherTermsOf(drop.visit, drop.column.barberId, shop)?.minutes;
    const fits = !isTaken(drop) || (otherMinutes !== undefined && !isTaken(withLength(drop, otherMinutes)));

    if (isAtOrigin(drop)) finish();
    else if (fits || drop.partner !== undefined) setPending(drop);
    else springBack(obstacleText(drop));
  }

  function grab(event: PointerEvent, grip: Grip): void {
    const element = view.current;
    if (element === null || !event.isPrimary || event.button !== 0) return;
    const heldMinute = positionOf(event, element, layout).minute;

    followGesture(event.nativeEvent, element, {
      begin() {
        ghost.set(dropAtOrigin(grip));
      },
      move(point) {
        const { current } = latestLayout;
        const { index, minute } = positionOf(point, element, current);
        const placed = dropOf(grip, current.columns[index] ?? grip.origin, minute - heldMinute, current);
        const drop = { ...placed, partner: partnerAt(placed, minute) };
        if (!isSameDrop(drop, ghost.value)) ghost.set(drop);
      },
      end(isReleased) {
        if (isReleased && ghost.value !== undefined) release(ghost.value);
        else springBack();
      },
    });
  }

  return { ghost, pending, refusal, grab, springBack, finish, dismissRefusal: () => setRefusal('') };
}

/** Names the visit that is in the way, unless only a clean-up time collides. */
function obstacleText(drop: Drop): string {
  const obstacle = obstacleOf(drop);
  if (obstacle === undefined || !overlap(obstacle, drop)) return overlapText();
  return t('That time is taken: {name}, {time}.', {
    name: nameText(obstacle.customer),
    time: spanText(obstacle),
  });
}

const isSameDrop = (one: Drop, other: Drop | undefined): boolean =>
  one.column === other?.column &&
  one.starts_at === other.starts_at &&
  one.ends_at === other.ends_at &&
  one.partner === other.partner;

/** The column and the minute under a point. All tracks have the size of the first. */
function positionOf(
  { clientX, clientY }: Point,
  view: HTMLElement,
  { columns, fromMinute, toMinute }: GridLayout,
): { index: number; minute: number } {
  const { left, top, width, height } = (view.querySelector('.track') ?? view).getBoundingClientRect();
  return {
    index: Math.min(Math.max(Math.floor((clientX - left) / width), 0), columns.length - 1),
    minute: fromMinute + ((clientY - top) / height) * (toMinute - fromMinute),
  };
}
