import type { AppointmentState } from './states.ts';

/**
 * Rows as the sources export them and the warehouse stages them. No row contains message text or a customer's
 * name.
 */
export interface ExportedRows {
  barbers: [
    employeeId: number,
    firstName: string | null,
    lastName: string | null,
    ratingTenths: number | null,
    isRemoved: boolean,
  ];
  chats: [chatId: number, customerId: number, employeeId: number, atMs: number];
  messages: [chatId: number, seq: number, userId: number, atMs: number];
  appointments: [
    appointmentId: number,
    customerId: number,
    employeeId: number,
    startsAtMs: number,
    price: number,
    state: AppointmentState,
  ];
}
export type SourceTableName = keyof ExportedRows;
export type EtlRowBatch = { readonly [Name in SourceTableName]: ExportedRows[Name][] };

export const emptyEtlRowBatch = (): EtlRowBatch => ({
  barbers: [],
  chats: [],
  messages: [],
  appointments: [],
});
export const rowCountOf = (batch: EtlRowBatch): number =>
  Object.values(batch).reduce((sum, rows) => sum + rows.length, 0);

/** The key of the last row read: an id, and for a message its `seq`. */
export type ExportCursor = readonly [id: number, seq: number];

export interface ExportedRowsPage<Name extends SourceTableName = SourceTableName> {
  /** The rows in key order. An empty list marks the end. */
  readonly rows: readonly ExportedRows[Name][];
  /** The highest id in the table, for showing progress. */
  readonly lastId: number;
}

/** The path prefix of the sources' and the warehouse's table exports, which need the cluster key. */
export const tableExportUrlPrefix = '/_holdfast/export';
export const etlUrlPrefix = '/_holdfast/etl';

/**
 * Fact tables are exported before dimension tables, so that an export made during a load has no dangling
 * reference.
 */
export const exportedTables = ['fact_message', 'fact_appointment', 'dim_chat', 'dim_barber'] as const;
export const exportFormats = ['parquet', 'csv'] as const;

export interface EtlRunResult {
  readonly as_of: string | null;
  readonly rows: number;
}

/** A line of the response to `POST /_holdfast/etl/run`. The last one is the result or the error. */
export type EtlProgressLine =
  { readonly share: number; readonly text: string } | EtlRunResult | { readonly detail: string };
