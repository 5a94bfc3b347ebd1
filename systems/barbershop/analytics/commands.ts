import { createWriteStream } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { type ParseArgsOptionsConfig, parseArgs } from 'node:util';
import { keyHeaders } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';
import type { CommandContext, SystemCommand } from 'holdfast/topology';
import {
  type EtlProgressLine,
  etlUrlPrefix,
  exportedTables,
  exportFormats,
  tableExportUrlPrefix,
} from '../contracts/warehouse.ts';

export const etlCommand: SystemCommand = {
  name: 'etl',
  summary: 'load what is new into the warehouse; --rebuild also recomputes its reports',
  usage: '[--rebuild]',
  async run(context) {
    const options = optionsIn(context.args, { rebuild: { type: 'boolean', default: false } });
    if (options === undefined) return misused(context, 'etl [--rebuild]');
    const input = await request(context, 'POST', `${etlUrlPrefix}/run?rebuild=${options.rebuild}`);
    for await (const text of createInterface({ input })) {
      const line = JSON.parse(text) as EtlProgressLine;
      if ('detail' in line) throw new HoldfastError('unavailable', line.detail);
      if ('share' in line) {
        context.progress(line.share, line.text);
        continue;
      }
      const rebuilt = options.rebuild ? ' and recomputed the reports' : '';
      context.progress(1, 'done');
      context.print(`Loaded ${line.rows.toLocaleString('en')} rows${rebuilt}, as of ${line.as_of}.`);
      return 0;
    }
    throw new HoldfastError(
      'unavailable',
      'Analytics stopped during the run. It continues at its next start.',
    );
  },
};

const exportUsage = '--format parquet|csv [--out <folder>]';

export const exportWarehouseCommand: SystemCommand = {
  name: 'export',
  summary: "write the warehouse's facts and dimensions to files, for another warehouse",
  usage: exportUsage,
  async run(context) {
    const options = optionsIn(context.args, {
      format: { type: 'string', default: 'parquet' },
      out: { type: 'string', default: 'barbershop-export' },
    });
    if (options === undefined || !exportFormats.some((format) => format === options.format))
      return misused(context, `export ${exportUsage}`);
    for (const table of exportedTables) {
      const name = `${table}.${options.format}`;
      const body = await request(context, 'GET', `${tableExportUrlPrefix}/${name}`);
      const file = join(options.out, name);
      await mkdir(options.out, { recursive: true });
      // Downloads to a temporary file, so that an interrupted transfer leaves the earlier export intact.
      try {
        await pipeline(body, createWriteStream(`${file}.part`));
        await rename(`${file}.part`, file);
      } finally {
        await rm(`${file}.part`, { force: true });
      }
      context.print(file);
    }
    return 0;
  },
};

function optionsIn<const Options extends ParseArgsOptionsConfig>(
  args: readonly string[],
  options: Options,
) {
  try {
    return parseArgs({ args: [...args], options }).values;
  } catch {
    return undefined;
  }
}

function misused({ args, complain }: CommandContext, usage: string): number {
  complain(`Invalid arguments: ${args.join(' ')}. Usage: npx holdfast barbershop ${usage}`);
  return 2;
}

async function request(context: CommandContext, method: string, path: string): Promise<Readable> {
  const { addressOf, clusterKey, running } = context;
  const address = addressOf('analytics');
  const headers = keyHeaders(clusterKey);
  const response = await fetch(address + path, { method, headers }).catch((cause: Error) => {
    const hint = running ? '' : ' Nothing runs: start it with `npx holdfast up`.';
    throw new HoldfastError('unavailable', `${address} cannot be reached (${cause.message}).${hint}`);
  });
  if (response.ok && response.body !== null) return Readable.fromWeb(response.body);
  throw new HoldfastError(
    'unavailable',
    `Analytics responded ${response.status}: ${await response.text()}`,
  );
}
