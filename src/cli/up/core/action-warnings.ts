import type {
  ControlActionResult,
  ProcessAction,
  ProcessState,
  ProcessStatusRow,
} from '../../../operations/control/index.ts';
import { withUndoCommand } from './describe.ts';

/** Returns warnings about an action's effect on callers, to be printed before it runs. */
export function processActionWarnings(
  action: ProcessAction,
  rows: readonly ProcessStatusRow[],
  names: readonly string[],
): readonly string[] {
  if (action !== 'restart' && action !== 'start') return [];
  const meant = [
    ...new Set(
      names.flatMap((name) => rows.filter((row) => row.instance === name || row.service === name)),
    ),
  ];
  const lonely = action === 'restart' ? meant.flatMap((row) => lonelyText(row, rows, meant)) : [];
  return [...lonely, ...unlistedText(rows, meant)];
}

/**
 * Warns if no other instance can take over. The warning applies only to services and the gateway, not to
 * platform servers such as the registry.
 */
function lonelyText(
  row: ProcessStatusRow,
  rows: readonly ProcessStatusRow[],
  meant: readonly ProcessStatusRow[],
): string[] {
  const { role, service, instance } = row;
  if (role !== 'service' && role !== 'gateway') return [];
  const siblings = rows.filter((other) => other.service === service);
  const serving = siblings.filter(({ state, weight }) => state === 'ready' && weight !== 0);
  // Only the first targeted instance of a service gets a warning, because the earlier instances are running
  // again by the time a later instance stops.
  const isFirst = meant.find((other) => other.service === service) === row;
  if (serving.length !== 1 || serving[0] !== row || !isFirst) return [];
  const who =
    siblings.length === 1 ? `${service} has one instance` : `${instance} alone takes calls of ${service}`;
  return [`${who}: callers find no instance until it is back.`];
}

function unlistedText(rows: readonly ProcessStatusRow[], meant: readonly ProcessStatusRow[]): string[] {
  const registry = rows.find(({ role }) => role === 'registry');
  const isAnyListed = meant.some(({ role }) => role === 'service');
  if (registry === undefined || meant.includes(registry) || !isAnyListed) return [];
  const absence = describeRegistryOutage(registry.state);
  return absence === undefined
    ? []
    : [`What starts now is not listed and finds no instance yet: ${withUndoCommand(absence)}`];
}

/** Explains why the registry is unavailable, and the remedy. Returns undefined if it should be available. */
export function describeRegistryOutage(
  registry: ProcessState,
): Pick<ControlActionResult, 'text' | 'undo'> | undefined {
  if (registry === 'paused')
    return { text: 'the registry is paused.', undo: 'npx holdfast resume registry' };
  if (registry === 'stopped' || registry === 'draining')
    return { text: 'the registry is stopped.', undo: 'npx holdfast start registry' };
  if (registry === 'backing-off')
    return { text: 'the registry does not run. See: npx holdfast logs registry' };
  return undefined;
}
