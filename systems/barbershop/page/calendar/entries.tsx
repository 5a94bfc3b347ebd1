import { Interval } from 'luxon';
import type { CSSProperties, PointerEvent } from 'react';
import type { Block } from '../../contracts/desk.ts';
import type { ServiceColour } from '../../contracts/services.ts';
import type { Shop } from '../../contracts/shop.ts';
import type { Visit } from '../../contracts/visits.ts';
import { minutesOf } from '../desk/periods.ts';
import { t } from '../foundation/language.ts';
import { blockTimeText } from '../settings/blocks.tsx';
import { useShop } from '../shop/shop.tsx';
import { clockText, nameText, plusDays, servicesText, spanText } from '../shop/shop-format.ts';
import { inShop } from '../shop/shop-time.ts';
import { stateText } from '../shop/visit-summary.tsx';
import type { CalendarViewProps } from './selection.ts';

interface EntryProps extends Pick<CalendarViewProps, 'select'> {
  readonly detail?: string | undefined;
  readonly style?: CSSProperties;
  /** How many lines of text it has room for. Without it, the entry grows with its text. */
  readonly lines?: number;
}

interface VisitEntryProps extends EntryProps {
  readonly visit: Visit;
  /** Its place, for screen readers. Without it, that is its barber. */
  readonly aside?: string | undefined;
  readonly hasClash?: boolean;
  readonly grab?: ((event: PointerEvent) => void) | undefined;
  readonly grabEdge?: ((event: PointerEvent) => void) | undefined;
}

/** A visit has the colour of its first service, while the shop offers that. */
export const colourOf = ({ services: [first] }: Visit, { services }: Shop): ServiceColour =>
  services.find(({ id }) => id === first?.id)?.colour ?? 'grey';

const longMinutesMin = 60;
const briefMinutesMax = 12;

/** A short entry has no room for the name of its state. */
const stateSigns: Partial<Record<Visit['state'], string>> = {
  requested: '?',
  completed: '✓',
  no_show: '✕',
};

/** It shows whole lines only: the name, and below it as many lines of details as fit. */
const detailStyleOf = (lines: number | undefined): CSSProperties | undefined =>
  lines === undefined ? undefined : { WebkitLineClamp: Math.max(1, lines - 1) };

const NoteIcon = () => (
  <svg className="icon" viewBox="0 0 24 24" aria-hidden="true">
    <path d="M3 4h18v13H10l-4 4v-4H3zM8 10.5h8" />
  </svg>
);

export function VisitEntry({
  visit,
  select,
  detail,
  style,
  lines,
  aside,
  hasClash,
  grab,
  grabEdge,
}: VisitEntryProps) {
  const sign = stateSigns[visit.state];
  const name = nameText(visit.customer);
  const notes = [visit.note, visit.staff_note].filter(Boolean);
  return (
    <button
      type="button"
      className="entry"
      title={[name, `${spanText(visit)} · ${servicesText(visit)}`, ...notes].join('\n')}
      data-lines={lines}
      data-state={visit.state}
      data-colour={colourOf(visit, useShop())}
      data-clash={hasClash || undefined}
      data-brief={minutesOf(visit) <= briefMinutesMax || undefined}
      data-movable={grab && true}
      data-long={minutesOf(visit) >= longMinutesMin || undefined}
      style={style}
      onClick={() => select({ kind: 'visit', id: visit.id })}
      onPointerDown={grab}
    >
      <b>
        {sign && <i aria-hidden="true" data-sign={sign} />}
        {hasClash && <i role="img" aria-label={t('Clashes with a private calendar')} data-sign="!" />}
        {notes.length > 0 && <NoteIcon />}
        {name}
      </b>{' '}
      <span style={detailStyleOf(lines)}>
        {clockText(visit.starts_at)} · {servicesText(visit)}
        {visit.state !== 'confirmed' && ` · ${stateText(visit)}`}
      </span>{' '}
      <span className={detail === undefined ? 'aside' : undefined}>
        {nameText(detail ?? aside ?? visit.barber)}
      </span>
      {grabEdge && <LowerEdge grab={grabEdge} />}
    </button>
  );
}

/** A mouse can hold the whole edge. A finger holds only the grip, and elsewhere moves the visit. */
function LowerEdge({ grab }: { readonly grab: (event: PointerEvent) => void }) {
  function hold(event: PointerEvent): void {
    event.stopPropagation();
    grab(event);
  }

  return (
    <span
      className="edge"
      aria-hidden="true"
      onPointerDown={(event) => event.pointerType === 'mouse' && hold(event)}
    >
      <span className="grip" onPointerDown={hold} />
    </span>
  );
}

export function BlockEntry({
  block,
  select,
  detail,
  style,
  lines,
}: EntryProps & { readonly block: Block }) {
  return (
    <button
      type="button"
      className="entry blocked"
      data-lines={lines}
      data-brief={minutesOf(block) <= briefMinutesMax || undefined}
      data-long={minutesOf(block) >= longMinutesMin || undefined}
      style={style}
      onClick={() => select({ kind: 'block', block })}
    >
      <b>{block.reason || (block.employee_id === null ? t('Closed') : t('Blocked'))}</b>{' '}
      <span style={detailStyleOf(lines)}>{blockTimeText(block)}</span> <span>{detail}</span>
    </button>
  );
}

export const intervalOf = ({ starts_at, ends_at }: Pick<Block, 'starts_at' | 'ends_at'>): Interval =>
  Interval.fromDateTimes(inShop(starts_at), inShop(ends_at));

export const intervalOfDay = (date: string): Interval =>
  intervalOf({ starts_at: date, ends_at: plusDays(date, 1) });
