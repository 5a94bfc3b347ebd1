import { type CSSProperties, type MouseEvent, useEffect, useRef } from 'react';
import type { Visit } from '../../../contracts/visits.ts';
import { EmptyStateNotice } from '../../controls/notice.tsx';
import { overlap, type Period, periodFrom } from '../../desk/periods.ts';
import { canMove } from '../../desk/seen.ts';
import { useNow } from '../../desk/use-now.ts';
import { t } from '../../foundation/language.ts';
import { clockText, dayText } from '../../shop/shop-format.ts';
import { BusyEntry, hasClash } from '../busy.tsx';
import { BlockEntry, VisitEntry } from '../entries.tsx';
import type { CalendarViewProps } from '../selection.ts';
import { DropDialog } from './drop-dialog.tsx';
import { canResize } from './drops.ts';
import { DragGhost } from './ghost.tsx';
import { cellMinutes, type GridColumn, type GridLayout, layOut } from './layout.ts';
import { placeTags } from './tags.ts';
import { type Dragging, useDragging } from './use-dragging.ts';
import { useGridView } from './use-grid-view.ts';

interface TimeGridProps extends CalendarViewProps {
  /** Resolves when the calendar has been loaded again. */
  readonly changed: () => Promise<void>;
}

/** A day with a column for each barber, or one barber's week with a column for each day. */
export function TimeGrid({ calendar, select, changed }: TimeGridProps) {
  const layout = layOut(calendar);
  if (layout.cells.length > 0) return <Grid {...{ calendar, select, changed, layout }} />;

  return (
    <EmptyStateNotice>
      {calendar.days > 1 ? t('No bookings') : t('Nobody works on this day.')}
    </EmptyStateNotice>
  );
}

function Grid({ calendar, select, changed, layout }: TimeGridProps & { readonly layout: GridLayout }) {
  const isWeek = calendar.days > 1;
  const view = useRef<HTMLElement>(null);
  const dragging = useDragging(view, layout);
  const now = useNow();
  const shown = `${calendar.from} ${calendar.days}`;
  useGridView(view, shown, layout);
  // biome-ignore lint/correctness/useExhaustiveDependencies: a refusal concerns the days that were shown.
  useEffect(dragging.dismissRefusal, [shown]);

  return (
    <>
      <section
        className="time-grid"
        ref={view}
        onPointerDownCapture={dragging.dismissRefusal}
        aria-label={isWeek ? t('Week') : t('Appointments of the day')}
        // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
        tabIndex={0}
      >
        <div className="axis">
          {layout.cells.map((minute) => (
            <small
              key={minute}
              className="hour"
              data-half={minute % 60 !== 0 || undefined}
              style={{ height: layout.remOf(cellMinutes) }}
            >
              {clockText(layout.labelAt(minute))}
            </small>
          ))}
        </div>
        <div className="columns" style={{ minWidth: `calc(${layout.columns.length} * var(--column-min))` }}>
          {layout.columns.map((column) => (
            <Column key={column.key} {...{ column, layout, select, dragging, now, isWeek }} />
          ))}
          <DragGhost dragging={dragging} layout={layout} />
        </div>
      </section>
      <div className="refusal" role="alert">
        {dragging.refusal !== '' && (
          <p>
            <span>
              <b>{t('Nothing was changed.')}</b> {dragging.refusal}
            </span>
            <button
              type="button"
              className="quiet"
              aria-label={t('Close')}
              onClick={dragging.dismissRefusal}
            >
              ×
            </button>
          </p>
        )}
      </div>
      {dragging.pending && (
        <DropDialog
          drop={dragging.pending}
          refused={dragging.springBack}
          // Until the calendar has been loaded again, it shows the visit at its old place.
          saved={() => changed().then(dragging.finish)}
        />
      )}
    </>
  );
}

interface ColumnProps extends Pick<CalendarViewProps, 'select'> {
  readonly column: GridColumn;
  readonly layout: GridLayout;
  readonly dragging: Dragging;
  readonly now: string;
  readonly isWeek: boolean;
}

const cleanupOf = (visit: Visit): Period => periodFrom(visit.ends_at, visit.cleanup_minutes);

/** A click on a cell means its start, or the end of the visit or block just above the pointer. */
function startAt(column: GridColumn, cellMinute: number, { clientY, currentTarget }: MouseEvent): string {
  const { top, height } = currentTarget.getBoundingClientRect();
  const clickedMinute = cellMinute + ((clientY - top) / height) * cellMinutes;
  const earlierEnds = [...column.visits.map(cleanupOf), ...column.blocks]
    .map(({ ends_at }) => column.minuteOf(ends_at))
    .filter((minute) => minute <= clickedMinute);
  return column.timestampAt(Math.ceil(Math.max(cellMinute, ...earlierEnds)));
}

function Column({ column, layout, select, dragging, now, isWeek }: ColumnProps) {
  const { barberId, visits } = column;
  const shown = {
    starts_at: column.timestampAt(layout.fromMinute),
    ends_at: column.timestampAt(layout.toMinute),
  };
  const present = { starts_at: now, ends_at: now };
  const tags = placeTags([...visits, ...column.blocks]);
  const placeEntry = (period: Period): CSSProperties => ({
    ...layout.place(column, period),
    ...tags.get(period),
  });

  return (
    <div className="column" aria-current={isWeek && overlap(present, column.day) ? 'date' : undefined}>
      <h3>
        <span>{column.heading}</span>
      </h3>
      <div className="track">
        {column.open.map((open) => (
          <div key={open.starts_at} className="open" style={layout.place(column, open)} />
        ))}
        {column.busy
          .filter((busy) => overlap(busy, shown))
          .map((busy) => (
            <BusyEntry key={busy.starts_at} period={busy} style={layout.place(column, busy)} />
          ))}
        {/* A shortcut for the pointer. With the keyboard, "New booking" does the same. */}
        {layout.cells.map((minute) => (
          <div
            key={minute}
            className="cell"
            aria-hidden="true"
            data-half={minute % 60 !== 0 || undefined}
            style={{ height: layout.remOf(cellMinutes) }}
            onClick={(event) => select({ kind: 'new', barberId, startsAt: startAt(column, minute, event) })}
          />
        ))}
        {visits
          .filter((visit) => visit.cleanup_minutes > 0)
          .map((visit) => (
            <div
              key={visit.id}
              className="cleanup"
              title={t('Clean-up')}
              style={layout.place(column, cleanupOf(visit))}
            />
          ))}
        {column.blocks
          .filter((block) => overlap(block, shown))
          .map((block) => (
            <BlockEntry
              key={block.id}
              block={block}
              select={select}
              style={placeEntry(block)}
              lines={layout.linesOf(block)}
            />
          ))}
        {visits.map((visit) => (
          <VisitEntry
            key={visit.id}
            visit={visit}
            select={select}
            style={placeEntry(visit)}
            lines={layout.linesOf(visit)}
            hasClash={hasClash(visit, column.busy)}
            aside={isWeek ? dayText(visit.starts_at) : undefined}
            grab={
              canMove(visit)
                ? (event) => dragging.grab(event, { kind: 'move', visit, origin: column })
                : undefined
            }
            grabEdge={
              canResize(visit)
                ? (event) => dragging.grab(event, { kind: 'resize', visit, origin: column })
                : undefined
            }
          />
        ))}
        {overlap(present, shown) && <div className="now" style={layout.place(column, present)} />}
      </div>
    </div>
  );
}
