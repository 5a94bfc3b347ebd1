import { stringifyLeniently } from '../primitives/values.ts';
import { type CallReply, isSuccessReply, replyOutcomeOf, type SimulatedCall } from '../run/call.ts';

const valueLengthMax = 160;
const secretField =
  /("[^"]*(?:password|secret|token|authorization|cookie|api_?key)[^"]*":)"(?:[^"\\]|\\.)*"/gi;

/** Cuts UUIDs, hashes and tokens, whose first characters are enough to tell them apart. */
export const shortenIds = (text: string): string =>
  text
    .replace(/\b0{8}-0{4}-4000-8000-([0-9a-f]{4})[0-9a-f]{8}/g, '…$1…')
    .replace(/\b([0-9a-f]{4})[0-9a-f]{4}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/gi, '$1…')
    .replace(/\b(?=[a-z]*\d)([a-z0-9]{6})[a-z0-9]{18,}/gi, '$1…');

export function describeValue(value: unknown): string {
  const text = shortenIds(stringifyLeniently(value).replace(secretField, '$1"…"'));
  return text.length > valueLengthMax ? `${text.slice(0, valueLengthMax)}…` : text;
}

export function describeCall({ operation, input, caller, variation }: SimulatedCall): string {
  const site = operation.timer?.site;
  if (site !== undefined) return `${operation.name} (${site}) becomes due`;
  if (operation.isTimer) return `${operation.name} becomes due`;

  const text = `${operation.name}(${describeValue(input)})`;
  if (variation !== undefined && caller?.name === 'recorded') return `${text}, derived from the recording`;
  return caller ? `${text} as ${caller.name}` : text;
}

export const describeReply = (reply: CallReply): string =>
  isSuccessReply(reply) ? `ok ${describeValue(reply.body)}`.trim() : replyOutcomeOf(reply);
