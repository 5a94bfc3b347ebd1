import { nameHas } from '../names.ts';
import type { CallableOperation, HttpOperationWithSchema } from './call.ts';

/** Whether the operation's name suggests that it is a webhook, called by an external provider. */
export function isWebhook(operation: CallableOperation): boolean {
  const { name, method, path = '' } = operation as Partial<HttpOperationWithSchema>;
  return method === 'POST' && nameHas(`${name} ${path}`, 'webhook');
}
