// Says what led to a violation.

import { describeCall } from '../calls/describe.ts';
import { limits } from '../observation/limits.ts';
import {
  type Actor,
  type CheckViolation,
  type ComparedTrial,
  faultTexts,
  isOutsideFault,
} from '../observation/violation.ts';
import { hasDeadlock } from './describe.ts';
import { describeFaultLocation } from './location.ts';

function nameOf(actor: Actor): string {
  if (typeof actor === 'string') return actor;

  const { name, isTimer } = actor.operation;
  return isTimer ? name : `\`${name}\``;
}

function describeInterference({ interference, found, calls }: ComparedTrial): string {
  switch (interference.kind) {
    case 'none':
      return nameOf(calls.at(-1) ?? 'the start');
    case 'queue':
      return `${nameOf(interference.call)} ran while it was queued`;
    case 'stall':
      return `${nameOf(interference.call)} stalled ${describeFaultLocation(found)}`;
    case 'hold': {
      const { held, meanwhile, stallMs } = interference;
      const duration = stallMs > 0 ? `for ${stallMs / 1_000} s ` : '';
      const location = describeFaultLocation(found, typeof held !== 'string');
      const others = meanwhile.map(nameOf).join(' and ');
      return `${others} ran while ${nameOf(held)} was held ${duration}${location}`;
    }
    case 'fault': {
      const { call, fault } = interference;
      const location = describeFaultLocation(found);
      const place = isOutsideFault(fault) ? location.replace(/^\w+/, 'in') : location;
      const retry = calls.length > 1 ? ', and was sent again' : '';
      return `${nameOf(call)} ${faultTexts[fault]} ${place}${retry}`;
    }
  }
}

type Titles = {
  readonly [Violation in CheckViolation as Violation['kind']]?: (
    violation: Violation,
    cause: string,
  ) => string;
};

/** A kind that is not listed has only its interference as the title. */
const titles: Titles = {
  'partial-timer-run': (_, cause) => `${cause}, and no later run put that right`,
  'lost-timer-request': (_, cause) => `${cause}, and no later run put that right`,
  'missed-by-batch': (_, cause) => `${cause}, and the next run did not catch up`,
  'changed-by-stall': (_, cause) => `${cause}, and its effect changed`,
  'responses-in-no-order': (_, cause) => `${cause}, and the responses fit no serial order`,
  'unfinished-work': ({ work }, cause) => `${work.description.slice(0, -1)} after ${cause}`,

  'taken-for-success': (_, cause) => `${cause}, and took that for a success`,
  'taken-for-refusal': (_, cause) => `${cause}, and took that for a refusal`,
  'sent-twice': ({ hosts, request }, cause) => `${hosts} carried out \`${request}\` twice when ${cause}`,
  'sent-twice-with-reference': ({ hosts, request }, cause) =>
    `${hosts} got \`${request}\` twice, with the same body, when ${cause}`,
  'sent-by-each-instance': ({ subject }) =>
    `Each instance sent the same request when ${subject} expired in it`,

  'server-error': ({ call, status, found }) => {
    const outcome = status === 0 ? 'got no response' : `responded with ${status}`;
    return `${describeCall(found.aliases.actualCall(call))} ${outcome}`;
  },
  'error-in-race': ({ subject, found }, cause) => {
    const outcome = hasDeadlock(found.story) ? 'deadlocked and responded with 500' : 'responded with 500';
    return `\`${subject}\` ${outcome} when ${cause}`;
  },
  'open-transaction': ({ subject, transaction: { beginSite, firstSite } }) => {
    const where = beginSite === undefined ? 'before' : 'at';
    const begin = firstSite === undefined ? '' : ` (BEGIN ${where} ${firstSite})`;
    return `\`${subject}\` responded, and left its transaction open${begin}`;
  },
  'held-lock': ({ subject }, cause) => `\`${subject}\` left an advisory lock held when ${cause}`,
  'missing-expiry': ({ key }, cause) => `The key \`${key.name}\` was left without its expiry when ${cause}`,
  'second-connection': ({ subject, found, point, hungCount }) => {
    const place = describeFaultLocation({ ...found, struck: point }).replace(/^after/, 'for');
    const cause = `\`${subject}\` takes a second connection ${place} during its transaction`;
    return hungCount > 0
      ? `${hungCount} of ${limits.poolBurst} simultaneous calls hang or fail, because ${cause}`
      : cause;
  },

  'instances-disagree': ({ subject, change }) => {
    const after = change ? ` after ${nameOf(change)} ran on the first` : '';
    return `\`${subject}\` has another result on a second instance${after}`;
  },
  'shared-cache-entry': ({ subject, sharedAcross }) =>
    `\`${subject}\` responded with the cached result of another ${sharedAcross}`,
  'cache-not-invalidated': ({ subject, change }) =>
    `\`${subject}\` responds from its cache long after ${nameOf(change)} has changed the result`,
  'cache-filled-late': ({ subject }, cause) => `\`${subject}\` stays outdated: ${cause}`,

  'not-idempotent': ({ call, tables }) => {
    const names = tables.map((table) => table.replace(/^([^.]*)\.(.*)/, '$2 of $1')).join(' and ');
    return `${describeCall(call)} may be delivered twice, but each delivery changes the table ${names}`;
  },
  'late-duplicate': ({ subject, later }) =>
    `A duplicate of \`${subject}\` took effect again after ${nameOf(later)}`,
  'older-event-wins': ({ subject }) =>
    `\`${subject}\` let an older event that arrived late overwrite a newer one`,
  'dropped-by-slow-clock': ({ subject }) =>
    `\`${subject}\` was acknowledged and had no effect on an instance whose clock is behind`,
  'foreign-row': ({ subject, action, table }) =>
    `\`${subject}\` let one user ${action} another's row of \`${table}\``,
};

export function titleOf(violation: CheckViolation): string {
  const cause = describeInterference(violation);
  // TypeScript cannot see that the kind selects the function for this very violation.
  return titles[violation.kind]?.(violation as never, cause) ?? cause;
}
