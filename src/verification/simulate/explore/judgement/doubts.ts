// Every reason for which a finding that no excuse covers is only a warning. It is still reported in full.

import { jsonLeavesOf } from '../../calls/values.ts';
import { hasEventId, isWebhook } from '../../calls/webhooks.ts';
import { isPaymentRequest, nameEndsWith, nameHas, nameIs } from '../../names.ts';
import type { TrialComparator } from '../comparison.ts';
import type { CheckViolation, IgnoredCell } from '../violation.ts';
import { mayBeNoise } from './noise.ts';
import { wouldBeSignedOut } from './race-outcomes.ts';

/** Returns why the violation may be intended, if it is of the kind that this doubt is about. */
type Doubt = (violation: CheckViolation, comparison: TrialComparator) => string | undefined;

const textIn = (data: unknown): string =>
  jsonLeavesOf(data)
    .map(({ value }) => value)
    .join();

/** The provider has revoked the old token, so no application could recover. */
const lostToken: Doubt = ({ unstoredRequests = [] }) => {
  const paths = unstoredRequests.map((request) => request.split('?', 1).join());
  if (!paths.some((path) => nameEndsWith(path, 'tokenExchange'))) return undefined;

  return 'A token that a provider has just exchanged can be lost, which may be unavoidable';
};

const lostReminder: Doubt = ({ isDueLater, lostRequests = [] }) => {
  const losesPayment = lostRequests.some(({ request }) => isPaymentRequest(request));
  if (!isDueLater || lostRequests.length === 0 || losesPayment) return undefined;

  return 'A crash can lose a request that is due at a certain time, which is right only if it is best effort';
};

/** The retry of the call has sent its own message. */
const lostMessage: Doubt = ({ check, hosts, lostRequests }) => {
  if (check !== 'crash' || hosts === undefined || lostRequests !== undefined) return undefined;

  return 'A crash can lose a message that no job sends, which is right only if it is best effort';
};

const unnoticedFailure: Doubt = ({ check, hosts, found }, comparison) => {
  if (check !== 'outside' || hosts === undefined) return undefined;

  // An application may leave both outcomes pending, for a webhook or a later job to resolve.
  const stored = textIn(found.added);
  const claimsSuccess =
    nameHas(stored, 'done') || (comparison.hasWrittenSinceFault(found) && !nameHas(stored, 'pending'));
  if (claimsSuccess && isPaymentRequest(found.struck?.detail ?? '')) return undefined;

  return `A failed request to ${hosts} goes unnoticed, which is right only if it may be lost`;
};

const unresolvedOutcome: Doubt = ({ check, hosts, found }) => {
  if (check !== 'unknown-outcome') return undefined;

  const claimsFailure = nameHas(textIn([found.replies, found.added]), 'failed');
  if (claimsFailure && isPaymentRequest(found.struck?.detail ?? '')) return undefined;

  return `A lost response from ${hosts} is treated like a refusal, so something must resolve it later`;
};

const possibleWebhook: Doubt = ({ check, calls }) => {
  const call = calls.at(-1);
  const presumesWebhook = check === 'event-order' || (check === 'repeat' && !call?.operation.isIdempotent);
  if (call === undefined || !presumesWebhook) return undefined;
  if (isWebhook(call.operation) && hasEventId(call)) return undefined;

  return 'If this is a webhook, its provider may repeat and reorder events';
};

const selfReport: Doubt = ({ check, subject, allowed }) => {
  const readsTables = allowed.some(([, { points }]) => points.some(({ kind }) => kind === 'read'));
  if (check !== 'instances' || readsTables || !nameHas(subject, 'selfReport')) return undefined;

  return 'A response that reads no table seems to describe its own instance';
};

const temporaryValue: Doubt = ({ ignoredCells }, { usage }) => {
  const mayBeTemporary = ({ table, field, value, setBy }: IgnoredCell): boolean => {
    if (usage.isAfterthought(table) || usage.isChangedInPassing(table, field)) return true;
    if (setBy === 'the work') return mayBeNoise(usage, table, field);
    return setBy === 'the call, meanwhile' && !nameIs(value, 'ended');
  };
  if (!ignoredCells?.every(mayBeTemporary)) return undefined;

  return 'A job overwrites a value that may be meant to be temporary';
};

const doubleSignOut: Doubt = ({ race, subject }) => {
  if (race === undefined || !wouldBeSignedOut(race, race.serial)) return undefined;

  return nameHas(subject, 'signOut') ? 'Two sign-outs with one credential can both finish' : undefined;
};

const largePool: Doubt = ({ check, hasHung }) => {
  if (check !== 'pool' || hasHung) return undefined;

  return 'A transaction that waits for a connection of its own pool hangs once that pool is full';
};

const doubts: readonly Doubt[] = [
  lostToken,
  lostReminder,
  lostMessage,
  unnoticedFailure,
  unresolvedOutcome,
  possibleWebhook,
  selfReport,
  temporaryValue,
  doubleSignOut,
  largePool,
];

export const doubtAbout: Doubt = (violation, comparison) =>
  doubts.map((doubt) => doubt(violation, comparison)).find((reason) => reason !== undefined);
