import type { ColumnType, InsertType, SelectType, UpdateType } from 'kysely';
import type { TemporalValue } from '../../../foundation/std/index.ts';

/** Each member of the union is a `Read`, so a table's type still describes its rows without `Selectable`. */
type AlsoWrittenAs<Read, Written> = Read | (Read & ColumnType<Read, Written, Written>);

/**
 * A `{timestamp}` column. It is read as a `Date`, and written as a `Date` or a `Temporal.Instant`.
 *
 * @example
 * interface Tables { invoices: { paid_at: TimestampColumn | null } }
 */
export type TimestampColumn = AlsoWrittenAs<Date, TemporalValue<'Instant'>>;

/**
 * A `{date}` column. It is read as text, and written as text or a `Temporal.PlainDate`.
 *
 * @example
 * interface Tables { invoices: { due: DateColumn } }
 */
export type DateColumn = AlsoWrittenAs<string, TemporalValue<'PlainDate'>>;

/**
 * A column that has a default, so an insert may leave it out. `holdfast db types` writes such types.
 *
 * @example
 * interface Tables { notes: { id: Generated<number>; text: string } }
 */
export type Generated<Value> = ColumnType<
  SelectType<Value>,
  InsertType<Value> | undefined,
  UpdateType<Value>
>;
