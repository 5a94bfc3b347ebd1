import { t } from '../foundation/language.ts';
import { dayText, spanText } from '../shop/shop-format.ts';
import { minutesOf, type Period } from './periods.ts';

interface PlacementProps {
  readonly period: Period;
  readonly barber: string;
  readonly price: string;
}

/** A visit's time and terms, before or after a change. */
export function Placement({ period, barber, price }: PlacementProps) {
  const length = t('{minutes} min', { minutes: Math.round(minutesOf(period)) });
  return (
    <>
      <b>
        {dayText(period.starts_at, 'short')}, {spanText(period)}
      </b>{' '}
      <small>{[barber, length, price].join(' · ')}</small>
    </>
  );
}
