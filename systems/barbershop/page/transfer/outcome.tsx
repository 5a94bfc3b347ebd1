import { guardText } from '../../contracts/files/wire.ts';
import type { ImportOutcome, SampleRow } from '../../contracts/transfer.ts';
import { t } from '../language.ts';
import { dayText, moneyText, numberText, servicesText, spanText } from '../shop-format.ts';
import { saveTable } from './downloads.ts';
import { problemText, stateLabel } from './labels.ts';

const rejectedShownMax = 20;

export function Counts({ outcome }: { readonly outcome: ImportOutcome }) {
  const counts = [
    [t('New rows'), outcome.added],
    [t('New customers'), outcome.new_customers],
    [t('Rows that add to a known customer'), outcome.extended],
    [t('Rows that you have already'), outcome.known],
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
        {rows.map(({ row, name, email, phone, notes, visit }) => (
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
              {notes !== '' && <p className="note">{notes}</p>}
            </div>
          </li>
        ))}
      </ul>
    </>
  );
}

export function RejectedRows({ rejected }: Pick<ImportOutcome, 'rejected'>) {
  if (rejected.length === 0) return null;

  const save = (): void =>
    saveTable('rejected-rows', [
      ['row', 'reason'],
      ...rejected.map((each) => [`${each.row}`, guardText(problemText(each))]),
    ]);
  return (
    <>
      <h3>{t('Rows that cannot be taken')}</h3>
      <p>{t('You can correct them, and import the whole file again.')}</p>
      <ul className="rows">
        {rejected.slice(0, rejectedShownMax).map((each) => (
          <li key={each.row}>
            <p>
              <b>{t('Row {row}', { row: each.row })}</b>
              <br />
              {problemText(each)}
            </p>
          </li>
        ))}
      </ul>
      <div className="buttons">
        <button type="button" onClick={save}>
          {t('Download the whole list')}
        </button>
      </div>
    </>
  );
}
