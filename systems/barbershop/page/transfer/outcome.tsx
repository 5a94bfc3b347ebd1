import { shortened } from '../../contracts/files/problems.ts';
import { guardText } from '../../contracts/files/wire.ts';
import type { ImportOutcome, ImportReport, SampleRow } from '../../contracts/transfer.ts';
import { t } from '../foundation/language.ts';
import { dayText, moneyText, numberText, servicesText, spanText, whenText } from '../shop/shop-format.ts';
import { saveTable } from './downloads.ts';
import { problemText, stateLabel } from './labels.ts';

const rejectedShownMax = 20;

export function Counts({ outcome }: { readonly outcome: ImportOutcome }) {
  const counts = [
    [t('New rows'), outcome.added],
    [t('New customers'), outcome.new_customers],
    [t('Rows that add to a known customer'), outcome.extended],
    [t('Rows that you have already'), outcome.known],
    [t('Visits that you have already, without a reminder'), outcome.unreminded],
    [t('Visits that fit several customers, and get a separate record'), outcome.ambiguous],
    [t('Unreadable details that go into the staff’s notes'), outcome.unread_details],
    [t('Rows that cannot be taken'), outcome.rejected.length],
  ] as const;
  return (
    <dl className="card">
      {counts
        .filter(([, count]) => count > 0)
        .map(([label, count]) => (
          <div key={label} className="heading">
            <dt>{label}</dt>
            <dd>
              <b>{numberText(count)}</b>
            </dd>
          </div>
        ))}
    </dl>
  );
}

export function Sample({ rows }: { readonly rows: readonly SampleRow[] }) {
  if (rows.length === 0) return null;

  return (
    <>
      <h3>{t('The first new rows')}</h3>
      <ul className="rows">
        {rows.map(({ row, name, email, phone, notes, customer_note: customerNote, visit }) => (
          <li key={row}>
            <div className="summary">
              <p className="name">{name || t('Deleted customer')}</p>
              <p>{[email, phone].filter(Boolean).join(' · ')}</p>
              {visit && (
                <p>
                  {dayText(visit.starts_at)}, {spanText(visit)}
                  <br />
                  {[
                    visit.barber,
                    servicesText(visit),
                    moneyText(visit.price, visit.currency),
                    stateLabel(visit.state),
                  ].join(' · ')}
                </p>
              )}
              {notes !== '' && <p className="note">{t('For staff: {note}', { note: notes })}</p>}
              {customerNote && (
                <p className="note">{t('The customer sees: {note}', { note: customerNote })}</p>
              )}
            </div>
          </li>
        ))}
      </ul>
    </>
  );
}

export function OutsideHours({ outcome }: { readonly outcome: ImportOutcome }) {
  if (outcome.outside_hours === 0) return null;

  return (
    <div className="banner doubtful">
      <b>
        {t('Upcoming visits outside their barber’s hours: {count, number}', {
          count: outcome.outside_hours,
        })}
      </b>
      <ul>
        {outcome.outside_hours_sample.map(({ row, name, visit }) => (
          <li key={row}>
            {[t('Row {row}', { row }), visit && whenText(visit.starts_at), visit?.barber, name]
              .filter(Boolean)
              .join(' · ')}
          </li>
        ))}
      </ul>
    </div>
  );
}

export function UnusedColumns({ columns }: { readonly columns: ImportReport['unused_columns'] }) {
  if (columns.length === 0) return null;

  return (
    <>
      <h3>{t('Columns that are left out')}</h3>
      <p>{t('To keep one, choose its meaning above. Check whether one marks cancelled visits.')}</p>
      <ul className="rows">
        {columns.map(({ index, heading, samples }) => (
          <li key={index}>
            <p className="note">
              <b>{heading || t('Column {column}', { column: index + 1 })}</b>
              <br />
              <small>{samples.join(' · ')}</small>
            </p>
          </li>
        ))}
      </ul>
    </>
  );
}

export function UnreadDetails({ details }: { readonly details: ImportOutcome['unread_sample'] }) {
  if (details.length === 0) return null;

  return (
    <>
      <h3>{t('The first unreadable details')}</h3>
      <ul className="rows">
        {details.map(({ row, text }) => (
          <li key={`${row} ${text}`}>
            <p className="note">
              <b>{t('Row {row}', { row })}</b> {text}
            </p>
          </li>
        ))}
      </ul>
    </>
  );
}

export function RejectedRows({ report: { outcome, columns } }: { readonly report: ImportReport }) {
  const rejected = outcome?.rejected ?? [];
  if (rejected.length === 0) return null;

  // The two added headings mean nothing to an import, so the corrected file can keep their columns.
  const save = (): void =>
    saveTable('rejected-rows', [
      ['row', 'reason', ...columns.map(({ heading }) => guardText(heading))],
      ...rejected.map((each) => [`${each.row}`, ...[problemText(each), ...each.cells].map(guardText)]),
    ]);
  return (
    <>
      <h3>{t('Rows that cannot be taken')}</h3>
      <p>{t('Download them, correct them, and import that file.')}</p>
      <ul className="rows">
        {rejected.slice(0, rejectedShownMax).map((each) => (
          <li key={each.row}>
            <p>
              <b>{t('Row {row}', { row: each.row })}</b>
              {each.is_upcoming && ` · ${t('Upcoming visit')}`}
              <br />
              {problemText(each)}
              <br />
              <small>{shortened(each.cells.filter(Boolean).join(' · '))}</small>
            </p>
          </li>
        ))}
      </ul>
      <div className="buttons">
        <button type="button" onClick={save}>
          {t('Download these rows')}
        </button>
      </div>
    </>
  );
}
