import type { CallableOperation, DescribedOperation } from './call.ts';
import { wordsOf } from './values.ts';

const webhookWord = /^(webhook|hook|callback|ipn)$/;

/** The name of the field that identifies an event, as opposed to the payment that it concerns. */
export const eventIdField = /^((event|delivery|notification)_?)?id$/i;

/** Whether an operation is named like one that a provider calls. */
export function isWebhook(operation: CallableOperation): boolean {
  const { name, method, path = '' } = operation as Partial<DescribedOperation>;
  return method === 'POST' && wordsOf(`${name} ${path}`).some((word) => webhookWord.test(word));
}
