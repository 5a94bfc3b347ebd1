import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { clusterTls, useMutualTlsFor } from '../../foundation/tls/index.ts';
import { didYouMean } from '../../operations/topology/index.ts';
import { type CliCommandHandler, commandError, UsageError } from '../invocation.ts';
import { limits } from '../limits.ts';
import type { TerminalOutput } from '../terminal/output.ts';
import { logPrefixesOf } from '../up/driver/log.ts';
import { supervisorLogName } from '../up/driver/own-logs.ts';
import { type LogLine, LogReader, sortLogLinesByTime } from './log-reader.ts';

export const runLogsCommand: CliCommandHandler = async (invocation) => {
  const { args, options, dataFolder, environment, out } = invocation;
  const logs = join(dataFolder, 'logs');
  const count = Number(options.lines ?? limits.logLinesDefault);
  if (!Number.isInteger(count) || count < 0)
    throw new UsageError(`--lines must be a whole number, not "${options.lines}".`);

  const collector = environment.HOLDFAST_COLLECTOR;
  if (collector) {
    if (clusterTls()) useMutualTlsFor(() => true);
    const { showCollectorLogs } = await import('./collector-logs.ts');
    return showCollectorLogs(collector, count, printer(out, []), invocation);
  }

  const known = namesIn(logs);
  if (known.length === 0 && options.follow !== true)
    throw commandError('There are no logs here yet. Start something with: npx holdfast up');
  const missing = args.find((name) => known.length > 0 && !known.some((each) => means(name, each)));
  if (missing !== undefined) {
    const services = known.map((name) => name.replace(/-\d+$/, ''));
    const guess = didYouMean(missing, [...known, ...services]) || ` There are: ${known.join(', ')}.`;
    throw new UsageError(`There is no log of ${missing}.${guess}`);
  }

  const chosen = (name: string): boolean => args.length === 0 || args.some((arg) => means(arg, name));
  const readers = new Map<string, LogReader>();
  const show = printer(out, known.filter(chosen));
  const recent: LogLine[] = [];
  for (const name of known.filter(chosen)) {
    const reader = new LogReader(name, join(logs, `${name}.log`));
    readers.set(name, reader);
    recent.push(...reader.tail(count));
  }
  show(count === 0 ? [] : sortLogLinesByTime(recent).slice(-count));

  while (options.follow === true && out.open) {
    await out.flushed();
    await setTimeout(limits.logPollMs);
    for (const name of namesIn(logs)) {
      if (chosen(name) && !readers.has(name))
        readers.set(name, new LogReader(name, join(logs, `${name}.log`)));
    }
    show(sortLogLinesByTime([...readers.values()].flatMap((reader) => reader.next())));
  }
};

function namesIn(logs: string): string[] {
  try {
    const files = readdirSync(logs).filter((file) => file.endsWith('.log'));
    return files.map((file) => file.slice(0, -'.log'.length)).sort();
  } catch {
    return [];
  }
}

/** Whether `name` selects the instance: it is either the instance's name or its service's. */
function means(name: string, instance: string): boolean {
  return (
    name === instance || (instance.startsWith(`${name}-`) && /^\d+$/.test(instance.slice(name.length + 1)))
  );
}

function printer(out: TerminalOutput, names: readonly string[]): (lines: readonly LogLine[]) => void {
  let prefixes = logPrefixesOf(out, [...new Set([supervisorLogName, ...names])]);
  return (lines) => {
    const unknown = lines.map(({ name }) => name).filter((name) => !prefixes.has(name));
    if (unknown.length > 0) prefixes = logPrefixesOf(out, [...new Set([...prefixes.keys(), ...unknown])]);
    const text = lines.map(({ name, text: line }) => out.beside(prefixes.get(name) ?? '', line));
    if (text.length > 0) out.write(text.join(''));
  };
}
