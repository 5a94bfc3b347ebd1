import { isAlwaysAnswered } from '../../../application/service/index.ts';

/** Whether the gateway responds to this path itself, whatever routes there are. */
export function isGatewayOwnPath(path: string): boolean {
  return path === '/status' || isAlwaysAnswered(path);
}
