import type { CallableOperation, HttpOperationWithSchema } from './call.ts';
import { splitIntoSingularWords } from './values.ts';

const webhookWord = /^(webhook|hook|callback|ipn)$/;

/**
 * Matches the name of a webhook field that identifies the event itself, rather than the payment that it
 * concerns.
 */
export const webhookEventIdPattern = /^((event|delivery|notification)_?)?id$/i;

/** Whether the operation's name suggests that it is a webhook, called by an external provider. */
export function isWebhook(operation: CallableOperation): boolean {
  const { name, method, path = '' } = operation as Partial<HttpOperationWithSchema>;
  return (
    method === 'POST' && splitIntoSingularWords(`${name} ${path}`).some((word) => webhookWord.test(word))
  );
}
