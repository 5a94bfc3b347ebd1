import { isReplyOutcomeUnknown, isSuccessReply, type SimulatedCall } from '../../calls/call.ts';
import { fieldNamesInJsonPath, jsonLeavesOf } from '../../calls/values.ts';
import { entityIdentifiedBy, nameEndsWith, nameIs } from '../../names.ts';
import { describeCall } from '../../report/describe.ts';
import { limits } from '../limits.ts';
import { hasTrialSideEffects } from '../observation.ts';
import {
  callDisplayName,
  differingTables,
  type ExplorationCheck,
  unfinishedWorkViolation,
} from './check.ts';

/** Checks that the last call ends without a server error, and that all background work finishes. */
export const noServerErrorCheck =
  (call: SimulatedCall, ...earlier: SimulatedCall[]): ExplorationCheck =>
  async (state) => {
    const calls = [...earlier, call];
    const found = await state.serial(...earlier, [call, earlier.length]);
    const reply = found.replies.at(-1);
    if (reply === undefined || !isReplyOutcomeUnknown(reply))
      return unfinishedWorkViolation(found, calls, callDisplayName(call));

    const what = reply.status === 0 ? 'got no response' : `responded with ${reply.status}`;
    const title = `${describeCall(found.aliases.actualCall(call))} ${what}`;
    return { check: 'error', subject: call.operation.name, title, calls, found, allowed: [] };
  };

/** Checks that an idempotent call or a provider's event does not change the tables again on each delivery. */
export const idempotencyCheck =
  (call: SimulatedCall): ExplorationCheck =>
  async (state) => {
    const allowed = [['two deliveries', await state.serial(call, call)]] as const;
    const found = await state.serial(call, call, call);
    const tables = differingTables(state.comparison, found, allowed, 'work', 'rows');
    if (tables.length === 0) return undefined;

    const names = tables.map((table) => table.replace(/^([^.]*)\.(.*)/, '$2 of $1')).join(' and ');
    const title =
      `${describeCall(call)} may be delivered twice, ` + `but each delivery changes the table ${names}`;
    return {
      check: 'repeat',
      subject: call.operation.name,
      title,
      calls: [call, call, call],
      found,
      allowed: [['one delivery', await state.serial(call)]],
      disturbance: 'delivery',
      separateRequests: ['extra'],
    };
  };

/** Checks that a duplicate of an idempotent POST that arrives after a later call does not undo that call. */
export const lateDuplicateCheck =
  (call: SimulatedCall, later: SimulatedCall): ExplorationCheck =>
  async (state) => {
    const once = await state.serial(call, [later, 1]);
    const found = await state.serial(call, [later, 1], call);
    if (state.comparison.isSame(found, once)) return undefined;

    return {
      check: 'late-duplicate',
      subject: call.operation.name,
      title: `A duplicate of ${callDisplayName(call)} took effect again after ${callDisplayName(later)}`,
      calls: [call, later, call],
      found,
      allowed: [['no duplicate', once]],
    };
  };

/** Checks that an acknowledged write is not dropped because its instance's clock is behind. */
export const clockSkewCheck =
  (first: SimulatedCall, second: SimulatedCall): ExplorationCheck =>
  async (state) => {
    const { comparison } = state;
    const alone = await state.serial(first);
    const both = await state.serial(first, [second, 1]);
    if (comparison.isSame(alone, both) || !both.replies.every(isSuccessReply)) return undefined;

    const found = await state.observe(async (trial) => {
      await trial.call(first);
      const process = trial.run.instanceOf(second.operation.service, 1);
      if (process === undefined) return;
      trial.tell(process, `has a wall clock that is ${limits.clockErrorMs / 1_000} s behind`);
      process.clockErrorMs -= limits.clockErrorMs;
      await trial.send(second, 1);
      process.clockErrorMs += limits.clockErrorMs;
      await trial.settle();
    });
    const isAcknowledged = comparison.response(second, found, 1) === comparison.response(second, both, 1);
    if (!isAcknowledged || !comparison.isSame(found, alone)) return undefined;

    return {
      check: 'clock',
      subject: second.operation.name,
      title:
        `${callDisplayName(second)} was acknowledged and had no effect ` +
        'on an instance whose clock is behind',
      calls: [first, second],
      found,
      allowed: [['equal clocks', both]],
    };
  };

/** Checks that a user cannot overwrite or delete another user's row by its id. */
export const rowOwnershipCheck =
  (call: SimulatedCall): ExplorationCheck =>
  async (state) => {
    const found = await state.serial(call);
    if (call.caller === undefined || !hasTrialSideEffects(found)) return undefined;
    const named = jsonLeavesOf(call.input).filter((leaf) =>
      nameEndsWith(fieldNamesInJsonPath(leaf).at(-1) ?? 'id', 'rowKey'),
    );
    const given = new Set(jsonLeavesOf(call.input).map(({ value }) => value));

    for (const [table, [row = {}]] of Object.entries(found.removed)) {
      const columns = Object.keys(row);
      const key = columns.find(
        (name) => nameIs(name, 'rowKey') && named.some(({ value }) => value === row[name]),
      );
      if (key === undefined || !columns.some((name) => nameIs(entityIdentifiedBy(name) ?? name, 'owner')))
        continue;

      const creation = state.history.find(({ written }) =>
        written[table]?.some((each) => each[key] === row[key]),
      );
      const owner = creation?.call.caller?.name;
      const after = found.added[table]?.find((each) => each[key] === row[key]);
      // Incrementing a counter, such as a count of likes, does not count as overwriting the row, because any
      // user may do it.
      const isRewritten = (name: string): boolean =>
        after?.[name] !== row[name] && (typeof row[name] !== 'number' || given.has(after?.[name]));
      if (owner === undefined || owner === call.caller.name || (after && !columns.some(isRewritten)))
        continue;

      const verb = after ? 'change' : 'delete';
      const title = `${callDisplayName(call)} let one user ${verb} another's row of \`${table}\``;
      return { check: 'ownership', subject: call.operation.name, title, calls: [call], found, allowed: [] };
    }
    return undefined;
  };
