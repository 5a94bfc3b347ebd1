import { jsonLeavesOf, stringifyLeniently } from '../../calls/values.ts';
import type { TrialComparator } from '../comparison.ts';
import type { ExternalApiEffect, TrialObservation } from '../observation.ts';
import type { AllowedTrialResults, CheckViolation } from './check.ts';

const moneyResource = 'charge|pay|payment|payout|transfer|refund|capture|debit|withdrawal|disbursement';
export const moneyMovingRequestPattern = new RegExp(`^POST \\S*/(${moneyResource})s?(\\?|$)`, 'i');
const buys = /^POST \S*\/(purchase|order|shipment|label|booking|subscription)s?(\?|$)/i;
/**
 * Matches the kinds of resource at an external API that are harmless to abandon or normal to create
 * repeatedly, such as tokens and sessions.
 */
const disposable = /token|session|intent|completion|embedding|upload/i;
export const messageSendingTargetPattern = /mail|sms|message|notif|push|slack|send/i;
export const trackingTargetPattern = /analytic|track|metric|\blogs?\b|event|hook/i;

/**
 * Whether repeats of a POST have created two resources at an external API, and the application has stored the
 * id of only one. Since the application does track such resources, the second resource is an orphaned
 * duplicate.
 */
function hasOrphanedResource({ added }: TrialObservation, group: readonly ExternalApiEffect[]): boolean {
  const isResource = ({ host, request }: ExternalApiEffect): boolean =>
    request.startsWith('POST') &&
    ![messageSendingTargetPattern, trackingTargetPattern, disposable].some((pattern) =>
      pattern.test(`${host} ${request}`),
    );
  // A small number counts as a stored id only if its column holds references, because it may equal an
  // unrelated value by chance.
  const references = jsonLeavesOf(added).filter(
    ({ path, value }) => String(value).length > 2 || /.id$|ref/i.test(String(path.at(-1))),
  );
  const stored = new Set(references.map(({ value }) => String(value)));
  const ids = group.flatMap(({ response }) => Object(response).id ?? []).map(String);
  const isSameRequest = new Set(group.map(({ body }) => stringifyLeniently(body))).size < group.length;

  return (
    group.every(isResource) &&
    isSameRequest &&
    ids.some((id) => stored.has(id)) &&
    ids.some((id) => !stored.has(id))
  );
}

/** Whether a request makes a payment or sends a message to a person. */
export function isPaymentOrNotification({ host, request }: ExternalApiEffect): boolean {
  const target = `${host} ${request}`;
  return (
    moneyMovingRequestPattern.test(request) ||
    (messageSendingTargetPattern.test(target) && !trackingTargetPattern.test(target))
  );
}

/**
 * Checks a request to an external API that was repeated. That is a failure only if the request costs money,
 * if it leaves a duplicate resource, if its idempotency key does not prevent the duplicate, or if it sends a
 * message from within a transaction.
 */
export function repeatedRequestViolation(
  comparison: TrialComparator,
  violation: Omit<CheckViolation, 'check'>,
  matches: AllowedTrialResults,
  isInTransaction: boolean,
): CheckViolation | undefined {
  const { found, allowed } = violation;
  const count = comparison.requests(found).length;
  if (matches.some(([, other]) => comparison.requests(other).length >= count)) return undefined;

  const groups = [...Map.groupBy(found.outside, ({ request }) => request).values()];
  const exceeds = (group: TrialObservation['outside'], others: AllowedTrialResults): boolean =>
    others.every(
      ([, { outside }]) =>
        outside.filter(({ request }) => request === group[0]?.request).length < group.length,
    );
  const repeated = groups.filter((group) => group.length > 1 && exceeds(group, matches));
  const doesHarm = (group: readonly ExternalApiEffect[]): boolean => {
    // Identical responses mean that the provider deduplicated the order by its content. Different responses
    // mean that it created two orders.
    const hasCreatedTwo = new Set(group.map(({ response }) => stringifyLeniently(response))).size > 1;
    return group.every(
      ({ host, request, key }) =>
        key !== undefined ||
        moneyMovingRequestPattern.test(request) ||
        (hasCreatedTwo && buys.test(request)) ||
        hasOrphanedResource(found, group) ||
        (isInTransaction && messageSendingTargetPattern.test(`${host} ${request}`)),
    );
  };
  const harmful = repeated.find((group) => exceeds(group, allowed) && doesHarm(group));
  const [effect] = harmful ?? repeated[0] ?? [];
  if (effect === undefined) return undefined;

  const title = `${effect.host} carried out \`${effect.request}\` twice when ${violation.title}`;
  return { ...violation, title, check: harmful ? 'duplicate-effect' : 'repeated-request' };
}
