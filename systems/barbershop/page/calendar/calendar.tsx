import { useState } from 'react';
import type { Calendar } from '../../contracts/desk.ts';
import { slotOccupyingStates } from '../../contracts/states.ts';
import type { Visit } from '../../contracts/visits.ts';
import { DateStepper } from '../controls/date-stepper.tsx';
import { ErrorMessage } from '../controls/form.tsx';
import { Link } from '../controls/link.tsx';
import { Modal } from '../controls/modal.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { NewBookingForm } from '../desk/new-booking.tsx';
import { UnmarkedVisits } from '../desk/unmarked.tsx';
import { t } from '../foundation/language.ts';
import type { Session } from '../session/session.ts';
import { BlockButton, BlockDetails } from '../settings/blocks.tsx';
import { NextStep } from '../settings/warnings.tsx';
import { useShop } from '../shop/shop.tsx';
import { dayText, nameText, plusDays, shopToday } from '../shop/shop-format.ts';
import { dateOf, inShop } from '../shop/shop-time.ts';
import { PageHeading } from '../shop/title.tsx';
import { VisitEntry } from './entries.tsx';
import { TimeGrid } from './grid/time-grid.tsx';
import { OpenedVisit } from './opened-visit.tsx';
import type { CalendarViewProps, Selection } from './selection.ts';
import { useLiveCalendar } from './use-calendar.ts';
import { useViewChoice } from './use-view-choice.ts';
import { WeekView } from './week-view.tsx';

const isPhone = (): boolean => matchMedia('(max-width: 44rem)').matches;

export function CalendarPage({ session }: { readonly session: Session }) {
  const isBookable = useShop().barbers.some(({ id }) => id === session.userId);
  const [choice, choose] = useViewChoice();
  // A page that stays open overnight goes on to the new day, unless another date was chosen.
  const date = choice.date ?? shopToday();
  const unit = choice.unit ?? 'day';
  const [defaultBarberId] = useState(isBookable && isPhone() ? session.userId : 0);
  const [selection, select] = useState<Selection>();
  const days = unit === 'day' ? 1 : 7;
  const from = dateOf(inShop(date).startOf(unit));
  const loaded = useLiveCalendar(from, days);
  const calendar = loaded.value;
  const wantedId = choice.barber ?? defaultBarberId;
  const barberId = calendar?.barbers.some(({ id }) => id === wantedId) ? wantedId : 0;

  return (
    <div className="sheet wide stack calendar">
      <PageHeading>{t('Calendar')}</PageHeading>
      <NextStep session={session} />
      <UnmarkedVisits changed={loaded.reload} />
      <div className="buttons toolbar">
        <DateStepper
          date={date}
          unit={unit}
          step={(sign) => choose({ date: plusDays(date, sign * days) })}
          goTo={(date) => choose({ date })}
        />
        <button type="button" onClick={() => choose({ date: undefined })}>
          {t('Today')}
        </button>
        <button
          type="button"
          aria-pressed={unit === 'week'}
          onClick={() => choose({ unit: unit === 'day' ? 'week' : undefined })}
        >
          {t('Week')}
        </button>
        <select
          aria-label={t('Show')}
          value={barberId}
          onChange={({ target }) => choose({ barber: Number(target.value) })}
        >
          <option value={0}>{t('All barbers')}</option>
          {calendar?.barbers.map(({ id, name }) => (
            <option key={id} value={id}>
              {nameText(name)}
            </option>
          ))}
        </select>
        <BlockButton
          label={t('Block time')}
          date={date}
          barberId={session.userType === 'admin' ? undefined : session.userId}
          proposed={barberId}
          saved={loaded.reload}
        />
        <button
          type="button"
          className="main"
          onClick={() => select({ kind: 'new', barberId: barberId || session.userId })}
        >
          {t('New booking')}
        </button>
      </div>
      {calendar === undefined && <LoadingPlaceholder loaded={loaded} />}
      {calendar && loaded.hasFailed && (
        <ErrorMessage>{t('No connection: this may be out of date.')}</ErrorMessage>
      )}
      {calendar && <Views {...{ calendar, barberId, select }} changed={loaded.reloadAndWait} />}
      {calendar && selection && (
        <Dialogs
          {...{ calendar, selection, date }}
          reload={loaded.reload}
          close={() => {
            select(undefined);
            loaded.reload();
          }}
        />
      )}
    </div>
  );
}

function Views({
  calendar,
  select,
  barberId,
  changed,
}: CalendarViewProps & { readonly barberId: number; readonly changed: () => Promise<void> }) {
  const isWeek = calendar.days > 1;
  const isShown = (id: number | null): boolean => barberId === 0 || id === null || id === barberId;
  const visits = calendar.visits.filter((visit) => isShown(visit.employee_id));
  const holdsTime = ({ state, starts_at, ends_at }: Visit): boolean =>
    slotOccupyingStates.includes(state) && ends_at > starts_at;
  const shown = {
    ...calendar,
    barbers: calendar.barbers.filter(({ id }) => isShown(id)),
    blocks: calendar.blocks.filter((block) => isShown(block.employee_id)),
    visits: visits.filter(holdsTime),
  };

  return (
    <>
      <div className="day-line">
        <h2>{isWeek ? t('Week of {day}', { day: dayText(calendar.from) }) : dayText(calendar.from)}</h2>
        <VisitList
          title={t('Their barber has left: move or cancel')}
          visits={calendar.without_barber}
          select={select}
        />
        <VisitList
          title={t('Our mail did not reach them')}
          visits={calendar.unmailed_holds}
          select={select}
        />
        <VisitList title={t('To confirm')} visits={calendar.requests} select={select} />
      </div>
      {isWeek && shown.barbers.length > 1 ? (
        <WeekView calendar={shown} select={select} />
      ) : (
        <TimeGrid calendar={shown} select={select} changed={changed} />
      )}
      {calendar.waiting.length > 0 && <h2>{t('Waiting list')}</h2>}
      <ul className="rows">
        {calendar.waiting.map(({ id, date, customer, customer_id: customerId }) => (
          <li key={id}>
            <Link to={`/customers/${customerId}`}>{customer}</Link> {dayText(date)}
          </li>
        ))}
      </ul>
      <VisitList
        title={t('Cancelled or missed')}
        visits={visits.filter((visit) => !holdsTime(visit))}
        select={select}
      />
    </>
  );
}

function VisitList({
  title,
  visits,
  select,
}: Pick<CalendarViewProps, 'select'> & { readonly title: string; readonly visits: readonly Visit[] }) {
  if (visits.length === 0) return null;
  return (
    <section className="stack listed">
      <h2>{title}</h2>
      <div className="buttons">
        {visits.map((visit) => (
          <VisitEntry
            key={visit.id}
            visit={visit}
            select={select}
            detail={`${dayText(visit.starts_at, 'short')} · ${nameText(visit.barber)}`}
          />
        ))}
      </div>
    </section>
  );
}

function Dialogs({
  calendar,
  selection,
  date,
  reload,
  close,
}: {
  readonly calendar: Calendar;
  readonly selection: Selection;
  readonly date: string;
  readonly reload: () => void;
  readonly close: () => void;
}) {
  if (selection.kind === 'new')
    return (
      <Modal title={t('New booking')} close={close}>
        <NewBookingForm
          {...selection}
          date={selection.startsAt ? dateOf(inShop(selection.startsAt)) : date}
          done={close}
        />
      </Modal>
    );
  if (selection.kind === 'block')
    return (
      <Modal title={t('Blocked time')} close={close}>
        <BlockDetails block={selection.block} removed={close} />
      </Modal>
    );

  return <OpenedVisit key={selection.id} id={selection.id} {...{ calendar, reload, close }} />;
}
