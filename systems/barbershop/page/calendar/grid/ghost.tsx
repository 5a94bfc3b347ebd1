import { type CSSProperties, useEffect } from 'react';
import type { Period } from '../../desk/periods.ts';
import { t } from '../../foundation/language.ts';
import { useStore } from '../../foundation/store.ts';
import { useShop } from '../../shop/shop.tsx';
import { nameText, spanText } from '../../shop/shop-format.ts';
import { colourOf } from '../entries.tsx';
import { isTaken } from './drops.ts';
import type { GridColumn, GridLayout } from './layout.ts';
import type { Dragging } from './use-dragging.ts';

/** The duration of the transition in the style sheet. */
const returnMs = 300;

/** The copy of a visit that follows the pointer. */
export function DragGhost({
  dragging: { ghost },
  layout,
}: {
  readonly dragging: Dragging;
  readonly layout: GridLayout;
}) {
  const shop = useShop();
  const drop = useStore(ghost);
  useEffect(() => {
    if (!drop?.isReturning) return;
    const timer = setTimeout(() => ghost.set(undefined), returnMs);
    return () => clearTimeout(timer);
  }, [drop, ghost]);
  if (drop === undefined) return null;

  const { columns } = layout;
  const placeIn = (column: GridColumn, period: Period): CSSProperties => ({
    ...layout.place(column, period),
    left: `${(100 * columns.findIndex(({ key }) => key === column.key)) / columns.length}%`,
    width: `${100 / columns.length}%`,
  });
  const { partner } = drop;
  const isRefused = partner === undefined && isTaken(drop);

  return (
    <>
      <div className="vacated" style={placeIn(drop.origin, drop.visit)} />
      <div
        className="entry ghost"
        aria-hidden="true"
        data-colour={colourOf(drop.visit, shop)}
        data-taken={isRefused || undefined}
        data-returning={drop.isReturning}
        style={placeIn(drop.column, drop)}
      >
        <small>
          {partner ? t('Swap with {name}', { name: nameText(partner.customer) }) : spanText(drop)}
          {isRefused && ` · ${t('Taken')}`}
        </small>
        <b>{nameText(drop.visit.customer)}</b>
      </div>
    </>
  );
}
