import { type CSSProperties, type RefObject, useLayoutEffect, useRef } from 'react';
import type { Block, Calendar } from '../../contracts/desk.ts';
import type { Visit } from '../../contracts/visits.ts';
import { t } from '../language.ts';
import { EmptyStateNotice } from '../notice.tsx';
import { clockText, nameText, plusDays, shopToday } from '../shop-format.ts';
import { inShop } from '../shop-time.ts';
import type { CalendarViewProps } from './calendar.tsx';
import { BlockEntry, VisitEntry } from './entries.tsx';

type Span = readonly [fromMs: number, toMs: number];

const cellMs = 30 * 60_000;
const cellRemMin = 3.5;
/** The height that an entry needs for one line. */
const entryRemMin = 1.75;
/** A shorter entry does not stretch the day. It is drawn as a tag above its neighbours. */
const entryMsMin = 10 * 60_000;

const spanOf = (period: Pick<Block, 'starts_at' | 'ends_at'>): Span => [
  Date.parse(period.starts_at),
  Date.parse(period.ends_at),
];
const lengthMsOf = ([fromMs, toMs]: Span): number => toMs - fromMs;
const overlap = (one: Span, other: Span): boolean => one[0] < other[1] && other[0] < one[1];
const cleanupOf = (visit: Visit): Span => [
  Date.parse(visit.ends_at),
  Date.parse(visit.ends_at) + visit.cleanup_minutes * 60_000,
];
const timestampOf = (atMs: number): string => new Date(atMs).toISOString();

/**
 * Lays a day out as a grid with a line wherever something starts or ends. Every minute has the same
 * height, which is chosen so that the day's shortest entry has room for a name.
 */
function layOut({ from, barbers, visits, blocks }: CalendarViewProps['calendar']) {
  const used = [...barbers.flatMap(({ open }) => open), ...visits].flatMap(spanOf);
  const busy: Span = [Math.min(...used), Math.max(...used)];
  const dayEndMs = inShop(plusDays(from, 1)).toMillis();

  const cells: Span[] = [];
  for (let atMs = inShop(from).toMillis(); atMs < dayEndMs; atMs += cellMs) {
    if (overlap([atMs, atMs + cellMs], busy)) cells.push([atMs, atMs + cellMs]);
  }
  const shown: Span = [cells[0]?.[0] ?? 0, cells.at(-1)?.[1] ?? 0];
  const clamp = (atMs: number): number => Math.min(Math.max(atMs, shown[0]), shown[1]);
  const lines = [
    ...new Set(
      [...cells.flat(), ...used, ...blocks.flatMap(spanOf), ...visits.flatMap(cleanupOf)].map(clamp),
    ),
  ].sort((one, other) => one - other);

  const lengthsMs = [...visits, ...blocks]
    .map(spanOf)
    .map(lengthMsOf)
    .filter((ms) => ms >= entryMsMin);
  const remPerMs = Math.max(cellRemMin / cellMs, entryRemMin / Math.min(...lengthsMs));
  const heights = lines.slice(1).map((atMs, index) => `${(atMs - (lines[index] ?? 0)) * remPerMs}rem`);

  return {
    cells,
    shown,
    template: `auto ${heights.join(' ')} / auto repeat(${barbers.length}, minmax(9rem, 1fr))`,
    place: (span: Span, gridColumn: number): CSSProperties => ({
      gridColumn,
      gridRow: span.map((atMs) => lines.indexOf(clamp(atMs)) + 2).join(' / '),
    }),
  };
}

export function DayView({ calendar, select }: CalendarViewProps) {
  const layout = layOut(calendar);
  const view = useScrollToNow(calendar.from);
  if (layout.cells.length === 0)
    return <EmptyStateNotice>{t('Nobody works on this day.')}</EmptyStateNotice>;

  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
    <section className="day-view" ref={view} aria-label={t('Appointments of the day')} tabIndex={0}>
      <div style={{ gridTemplate: layout.template }}>
        {layout.cells.map((cell) => (
          <small
            key={cell[0]}
            className="hour"
            data-from-ms={cell[0]}
            style={layout.place(cell, 1)}
            data-now={overlap(cell, [Date.now(), Date.now()]) || undefined}
          >
            {clockText(timestampOf(cell[0]))}
          </small>
        ))}
        {calendar.barbers.map((barber, index) => (
          <Column key={barber.id} {...{ calendar, select, barber, layout }} column={index + 2} />
        ))}
      </div>
    </section>
  );
}

/** Scrolls to the current time when the day is opened, and when the user comes back to the page. */
function useScrollToNow(date: string): RefObject<HTMLElement | null> {
  const view = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const scroll = (): void => {
      const element = view.current;
      if (element === null || date !== shopToday()) return;
      const hours = [...element.querySelectorAll<HTMLElement>('.hour')];
      const current = hours.findLast(({ dataset }) => Number(dataset.fromMs) <= Date.now());
      element.scrollTop = (current?.offsetTop ?? 0) - element.clientHeight / 4;
      // The day's last hours cannot scroll up that far, and lists above the day can push them off the screen.
      if (current?.dataset.now) current.scrollIntoView({ block: 'nearest' });
    };
    scroll();
    document.addEventListener('visibilitychange', scroll);
    return () => document.removeEventListener('visibilitychange', scroll);
  }, [date]);
  return view;
}

interface ColumnProps extends CalendarViewProps {
  readonly barber: Calendar['barbers'][number];
  readonly layout: ReturnType<typeof layOut>;
  readonly column: number;
}

const tagStyle: CSSProperties = { position: 'relative', justifySelf: 'end', width: '45%' };

function Column({ calendar, select, barber, layout: { cells, shown, place }, column }: ColumnProps) {
  const visits = calendar.visits.filter((visit) => visit.employee_id === barber.id);
  const blocks = calendar.blocks.filter(
    (block) => (block.employee_id ?? barber.id) === barber.id && overlap(spanOf(block), shown),
  );
  const placeEntry = (span: Span): CSSProperties => ({
    ...place(span, column),
    ...(lengthMsOf(span) < entryMsMin && tagStyle),
  });

  return (
    <>
      <h3 style={{ gridColumn: column }}>{nameText(barber.name)}</h3>
      {/* A shortcut for the pointer. With the keyboard, "New booking" does the same. */}
      {cells.map((cell) => (
        <div
          key={cell[0]}
          className="cell"
          aria-hidden="true"
          style={place(cell, column)}
          data-open={barber.open.some((open) => overlap(spanOf(open), cell)) || undefined}
          onClick={() => select({ kind: 'new', barberId: barber.id, startsAt: timestampOf(cell[0]) })}
        />
      ))}
      {visits
        .filter((visit) => visit.cleanup_minutes > 0 && overlap(cleanupOf(visit), shown))
        .map((visit) => (
          <div
            key={visit.id}
            className="cleanup"
            title={t('Clean-up')}
            style={place(cleanupOf(visit), column)}
          />
        ))}
      {blocks.map((block) => (
        <BlockEntry key={block.id} block={block} select={select} style={placeEntry(spanOf(block))} />
      ))}
      {visits.map((visit) => (
        <VisitEntry key={visit.id} visit={visit} select={select} style={placeEntry(spanOf(visit))} />
      ))}
    </>
  );
}
