import { cookiesAllowedHeader } from '../../../foundation/std/index.ts';
import { crossSiteCredentialsError, hasPassedPreflight, isCrossSiteWrite } from '../../service/index.ts';
import type { Api, Operation } from '../contract.ts';
import type { OperationRequest } from './exchange.ts';
import { authenticationSchemesOf, isBasicScheme, type RequestAuthenticator } from './users.ts';

/**
 * Guards against cross-site request forgery. Throws `permission_denied` for a cross-origin write to which the
 * browser has added credentials automatically. If the contract has a session cookie, a cross-origin write
 * without the cookie is refused too, because it could sign the user in. Every cross-origin form is also
 * refused, because a browser sends forms without a preflight.
 */
export function refuseCrossSiteRequest(
  api: Api,
  operation: Operation,
  request: OperationRequest,
  users: RequestAuthenticator | undefined,
): void {
  const { headers } = request;
  const isFromBrowser = headers.origin !== undefined || headers['sec-fetch-site'] !== undefined;
  if (!isFromBrowser || operation.crossSite === true) return;

  const { credentials } = api;
  const hasSession = [credentials ?? []].flat().some((each) => 'cookie' in each);
  const readsCookies = hasSession || operation.cookies !== undefined || (users?.isOwn && !credentials);
  const readsPassword = authenticationSchemesOf(api).some(isBasicScheme);

  // Middleware, a handler or an embedding server may read credentials that the contract does not declare.
  const isUnapproved = !hasPassedPreflight(request);
  const hasCookies = headers.cookie !== undefined && (readsCookies || isUnapproved);
  // A browser also adds a cached Basic password to the requests of any page.
  const hasPassword = isBasicScheme(headers.authorization) && (readsPassword || isUnapproved);
  const isAmbient = hasCookies || hasPassword;

  const needsGuard = hasSession || isAmbient || operation.form;
  if (!needsGuard) return;
  if (isCrossSiteWrite(request, isAmbient ? cookiesAllowedHeader : undefined))
    throw crossSiteCredentialsError();
}
