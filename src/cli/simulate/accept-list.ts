// A JSON file of finding ids with their reasons and harms, which adds to a scenario's `accept`.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { z } from 'zod';
import { describeError } from '../../foundation/std/index.ts';
import {
  AcceptEntrySchema,
  type AcceptList,
  type SuiteResult,
  updatedEntriesOf,
} from '../../verification/simulate/index.ts';
import { type CommandInvocation, commandError, UsageError } from '../invocation.ts';

export const unreviewedReason = 'Known, and not reviewed yet.';

const AcceptFile = z.record(z.string().includes(':'), AcceptEntrySchema);

export function readAcceptList({ options, folder }: CommandInvocation): AcceptList {
  const { accept: name, update } = options;
  if (name === undefined && update) throw new UsageError('--update needs --accept, the file to write.');
  if (name === undefined) return {};

  const file = resolve(folder, name);
  if (!existsSync(file) && update) return {};
  if (!existsSync(file)) throw new UsageError(`There is no accept list ${name}. Add --update to write it.`);

  try {
    return AcceptFile.parse(JSON.parse(readFileSync(file, 'utf8').trim()));
  } catch (error) {
    const problem = error instanceof z.ZodError ? z.prettifyError(error) : describeError(error);
    throw new UsageError(
      `${name} must be a JSON object that maps the ids of findings to reasons.\n${problem}`,
    );
  }
}

/** Adds the failures of a run to the list, and stores the harm of each entry that the run has met. */
export function updateAcceptList(invocation: CommandInvocation, { summary }: SuiteResult): void {
  const { options, folder, out, err } = invocation;
  if (!options.update || options.accept === undefined) return;

  const list = readAcceptList(invocation);
  const updated = updatedEntriesOf(list, summary.exploration?.findings ?? [], unreviewedReason);
  const { added = [], changed = [] } = Object.groupBy(Object.keys(updated), (id) =>
    Object.hasOwn(list, id) ? 'changed' : 'added',
  );

  const file = resolve(folder, options.accept);
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `${JSON.stringify({ ...list, ...updated }, undefined, 2)}\n`);
  } catch (error) {
    throw commandError(`The accept list cannot be written to ${options.accept}: ${describeError(error)}`);
  }

  const harms = changed.length > 0 ? `, and stored today's harm for ${changed.join(', ')}` : '';
  const count = added.length === 1 ? '1 finding' : `${added.length} findings`;
  (options.json ? err : out).line(
    `Added ${count} to ${options.accept}${harms}. Without --update, only new or worse ones fail.`,
  );
}
