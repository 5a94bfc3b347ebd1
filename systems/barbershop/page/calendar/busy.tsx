import type { CSSProperties } from 'react';
import type { Calendar } from '../../contracts/desk.ts';
import { upcomingAppointmentStates } from '../../contracts/states.ts';
import type { Visit } from '../../contracts/visits.ts';
import { overlap, type Period } from '../desk/periods.ts';
import { t } from '../foundation/language.ts';
import { blockTimeText } from '../settings/blocks.tsx';

/** Whether a visit that is still open overlaps an event in a private calendar of its barber. */
export const hasClash = (visit: Visit, busy: readonly Period[]): boolean =>
  upcomingAppointmentStates.includes(visit.state) && busy.some((period) => overlap(period, visit));

export const busyPeriodsAround = (visit: Visit, barbers: Calendar['barbers']): Period[] =>
  barbers.find(({ id }) => id === visit.employee_id)?.busy ?? [];

interface BusyEntryProps {
  readonly period: Period;
  readonly detail?: string | undefined;
  readonly style?: CSSProperties;
}

/** A busy period is not a button. In the grid, clicking it starts a booking as on a free time. */
export const BusyEntry = ({ period, detail, style }: BusyEntryProps) => (
  <p className="busy" style={style}>
    <b>{t('Busy')}</b> <span>{blockTimeText(period)}</span> <span>{detail}</span>
  </p>
);
