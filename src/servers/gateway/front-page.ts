import { isLoopback, type ServiceContext } from '../../application/service/index.ts';
import type { ClientConnection } from './forward/client.ts';

export const frontPageOf = ({ variables }: ServiceContext['env']): string | undefined =>
  URL.parse(variables.HOLDFAST_FRONT_PAGE ?? '')?.href;

/**
 * Whether a request without a route should lead to the console's front page. The console responds only at
 * localhost, so a visitor who calls the gateway by another name could not follow.
 */
export function asksForFrontPage({ reader }: ClientConnection): boolean {
  const isRead = reader.method === 'GET' || reader.method === 'HEAD';
  if (!isRead || reader.target.split('?', 1)[0] !== '/') return false;

  const hostname = URL.parse(`http://${reader.head.valueOf('host') ?? ''}`)?.hostname ?? '';
  return hostname === '[::1]' || isLoopback(hostname);
}
