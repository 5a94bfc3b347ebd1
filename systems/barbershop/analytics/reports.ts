import type { DuckDBConnection } from '@duckdb/node-api';
import { HoldfastError } from 'holdfast';
import {
  BarberMetrics,
  type BarberMetricsRow,
  type BarberReport,
  type BarbersReport,
} from '../contracts/analytics.ts';
import { etlSources } from './sources.ts';
import {
  type EtlCheckpoint,
  queryRows,
  readCheckpoints,
  readSqlScript,
  sqlStringLiteral,
  type Warehouse,
} from './warehouse.ts';

/** Dates such as `2027-03-28`. Both ends are included. */
export interface DateRange {
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  /** The zone of the appointments' days. Chats are summed by UTC days when they are loaded. */
  readonly time_zone?: string | undefined;
}

const report = readSqlScript('report');

/** The statistics of a barber who has no rows in the fact tables. */
const noMetrics = {
  ...Object.fromEntries(BarberMetrics.keyof().options.map((name) => [name, 0])),
  median_response_s: null,
} as BarberMetrics;

/** Returns the time up to which all sources are loaded, or null if a source has never been loaded. */
export function warehouseDataAsOfTime(
  loaded: readonly (Pick<EtlCheckpoint, 'asOfMs'> | undefined)[],
): string | null {
  const atMs = Math.min(...loaded.map((each) => each?.asOfMs ?? 0));
  return atMs === 0 ? null : new Date(atMs).toISOString();
}

export const queryAllBarbersReport = (warehouse: Warehouse, range: DateRange): Promise<BarbersReport> =>
  warehouse.reports.run((connection) => totals(connection, range));

/** Returns undefined if the warehouse has no such barber. */
export function queryBarberReport(
  warehouse: Warehouse,
  id: number,
  range: DateRange,
): Promise<BarberReport | undefined> {
  return warehouse.reports.run(async (connection) => {
    const { as_of, barbers } = await totals(connection, range, id);
    if (barbers[0] === undefined) return undefined;
    const days = await figures<{ day: Date }>(connection, 'employee_id, day', range, id);
    const dated = days.map(({ employee_id: _, day, ...rest }) => ({
      date: day.toISOString().slice(0, 10),
      ...rest,
    }));
    return { as_of, ...barbers[0], days: dated };
  });
}

async function totals(connection: DuckDBConnection, range: DateRange, id?: number): Promise<BarbersReport> {
  const checkpoints = await readCheckpoints(connection);
  const barbers = await queryRows<Omit<BarberMetricsRow, keyof BarberMetrics>>(
    connection,
    `SELECT * REPLACE (rating::VARCHAR AS rating) FROM dim_barber
      WHERE ${isBarber(id)} ORDER BY employee_id`,
  );
  const rows = await figures(connection, 'employee_id', range, id);
  const byId = new Map(rows.map((row) => [row.employee_id, row]));
  return {
    as_of: warehouseDataAsOfTime(etlSources.map(({ service }) => checkpoints.get(service))),
    barbers: barbers.map((barber) => ({ ...barber, ...noMetrics, ...byId.get(barber.employee_id) })),
  };
}

/** Returns the SQL for the start of an appointment in a zone. */
async function localStartIn(connection: DuckDBConnection, zone: string | undefined): Promise<string> {
  if (!zone) return 'starts_at';

  const name = sqlStringLiteral(zone);
  await connection.run(`SELECT timezone(${name}, now())`).catch(() => {
    throw new HoldfastError('invalid_argument', 'time_zone must be a zone such as Europe/Berlin.');
  });
  return `timezone(${name}, timezone('UTC', starts_at))`;
}

async function figures<Key>(connection: DuckDBConnection, key: string, range: DateRange, id?: number) {
  const { from, to } = range;
  const chosen = [
    isBarber(id),
    ...(from === undefined ? [] : [`day >= ${sqlStringLiteral(from)}`]),
    ...(to === undefined ? [] : [`day <= ${sqlStringLiteral(to)}`]),
  ];
  const query = report
    .replaceAll('{key}', key)
    .replaceAll('{chosen}', chosen.join(' AND '))
    .replaceAll('{start}', await localStartIn(connection, range.time_zone));
  return queryRows<BarberMetrics & Key & { employee_id: number }>(connection, query);
}

const isBarber = (id: number | undefined): string => (id === undefined ? 'true' : `employee_id = ${id}`);
