import { Interval } from 'luxon';
import type { CSSProperties } from 'react';
import type { Block } from '../../contracts/desk.ts';
import type { Visit } from '../../contracts/visits.ts';
import { t } from '../language.ts';
import { blockTimeText } from '../settings/blocks.tsx';
import { clockText, nameText, plusDays, servicesText } from '../shop-format.ts';
import { inShop } from '../shop-time.ts';
import { stateText } from '../visits/summary.tsx';
import type { CalendarViewProps } from './calendar.tsx';

interface EntryProps extends Pick<CalendarViewProps, 'select'> {
  readonly detail?: string | undefined;
  readonly style?: CSSProperties;
}

export function VisitEntry({ visit, select, detail, style }: EntryProps & { readonly visit: Visit }) {
  return (
    <button
      type="button"
      className="entry"
      data-state={visit.state}
      style={style}
      onClick={() => select({ kind: 'visit', id: visit.id })}
    >
      <b>{nameText(visit.customer)}</b>{' '}
      <span>
        {clockText(visit.starts_at)} · {servicesText(visit)}
        {visit.state !== 'confirmed' && ` · ${stateText(visit)}`}
      </span>{' '}
      <span className={detail === undefined ? 'aside' : undefined}>{nameText(detail ?? visit.barber)}</span>
    </button>
  );
}

export function BlockEntry({ block, select, detail, style }: EntryProps & { readonly block: Block }) {
  return (
    <button
      type="button"
      className="entry blocked"
      style={style}
      onClick={() => select({ kind: 'block', block })}
    >
      <b>{block.reason || (block.employee_id === null ? t('Closed') : t('Blocked'))}</b>{' '}
      <span>{blockTimeText(block)}</span> <span>{detail}</span>
    </button>
  );
}

export const intervalOf = ({ starts_at, ends_at }: Pick<Block, 'starts_at' | 'ends_at'>): Interval =>
  Interval.fromDateTimes(inShop(starts_at), inShop(ends_at));

export const intervalOfDay = (date: string): Interval =>
  intervalOf({ starts_at: date, ends_at: plusDays(date, 1) });
