import { createReadStream, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { setTimeout } from 'node:timers/promises';
import type { FastifyInstance } from 'fastify';
import { HoldfastError } from 'holdfast';
import type { ServiceContext } from 'holdfast/service';
import { csvFormulaStartSource, describeError } from 'holdfast/std';
import { z } from 'zod';
import { appointmentStates } from '../contracts/states.ts';
import {
  type EtlProgressLine,
  etlUrlPrefix,
  exportedTables,
  exportFormats,
  rowCountOf,
  tableExportUrlPrefix,
} from '../contracts/warehouse.ts';
import type { EtlPipeline } from './etl.ts';
import { limits } from './limits.ts';
import { sqlStringLiteral } from './sql-literal.ts';
import type { WarehouseClient } from './warehouse-client.ts';

/** The id of an imported fact. It is negative, so that it cannot collide with the ids of the services. */
const Imported = z.int32().negative();
const Id = z.int32();
const Time = z.int().min(0).max(253_402_300_799_999);
const History = z.object({
  chats: z.array(z.tuple([Imported, Id, Id, Time])),
  messages: z.array(z.tuple([Imported, Id.positive(), Id, Time])),
  appointments: z.array(
    z.tuple([Imported, Id, Id, Time, z.number().min(0).max(1e9), z.enum(appointmentStates)]),
  ),
});
const Export = z.object({ table: z.enum(exportedTables), format: z.enum(exportFormats) });

/** Adds the routes that `holdfast barbershop etl`, `export` and the demo use. All need the cluster key. */
export function addEtlAdminRoutes(
  app: FastifyInstance,
  { warehouse, etl }: { readonly warehouse: WarehouseClient; readonly etl: EtlPipeline },
  { requireKey }: Pick<ServiceContext, 'requireKey'>,
): void {
  const guarded = { onRequest: requireKey };
  // The scratch folder is emptied, because a crash may have left files in it.
  const scratch = `${warehouse.file}.exports`;
  rmSync(scratch, { recursive: true, force: true });
  let exports = 0;

  app.post<{ Querystring: { rebuild?: string } }>(`${etlUrlPrefix}/run`, guarded, ({ query }, reply) =>
    reply.type('application/x-ndjson').send(Readable.from(runLines(etl, query.rebuild === 'true'))),
  );

  app.post(`${etlUrlPrefix}/import`, guarded, async ({ body }) => {
    const batch = { barbers: [], ...parse(History, body) };
    await warehouse.call('load', batch);
    return { rows: rowCountOf(batch) };
  });

  app.get(`${tableExportUrlPrefix}/:table.:format`, guarded, async ({ params }, reply) => {
    const { table, format } = parse(Export, params);
    const file = join(scratch, `${++exports}.${format}`);
    const remove = (): void => rmSync(file, { force: true });
    mkdirSync(scratch, { recursive: true });
    const columns = table === 'dim_barber' && format === 'csv' ? namesAsText : '*';
    const copy = `COPY (SELECT ${columns} FROM ${table}) TO ${sqlStringLiteral(file)} (FORMAT ${format})`;
    await warehouse.call('export', copy).catch((error: unknown) => {
      remove();
      throw error;
    });
    return reply.type('application/octet-stream').send(createReadStream(file).on('close', remove));
  });
}

const formulaPattern = sqlStringLiteral(csvFormulaStartSource);
const asText = (column: string): string =>
  `if(regexp_matches(${column}, ${formulaPattern}), '''', '') || ${column} AS ${column}`;
const namesAsText = `* REPLACE (${asText('first_name')}, ${asText('last_name')})`;

async function* runLines(etl: EtlPipeline, rebuilds: boolean): AsyncGenerator<string> {
  const ended = etl.run({ rebuilds }).catch((error: unknown) => ({ detail: describeError(error) }));
  for (let last: EtlProgressLine | undefined; last === undefined;) {
    last = await Promise.race([ended, setTimeout(limits.progressMs, undefined)]);
    const { share, isRebuilding, rows } = etl.progress;
    const line: EtlProgressLine = last ?? {
      share: rebuilds ? (Number(isRebuilding) + share) / 2 : share,
      text: isRebuilding ? 'recomputing the reports' : `${rows.toLocaleString('en')} rows loaded`,
    };
    yield `${JSON.stringify(line)}\n`;
  }
}

function parse<Value>(schema: z.ZodType<Value>, given: unknown): Value {
  const { success, data, error } = schema.safeParse(given);
  if (success) return data;
  const [{ path, message }] = error.issues as [z.core.$ZodIssue];
  throw new HoldfastError('invalid_argument', `${path.join('.') || 'body'}: ${message}.`);
}
