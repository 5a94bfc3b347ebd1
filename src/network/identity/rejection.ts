import { decodeProtectedHeader } from 'jose/decode/protected_header';
import * as errors from 'jose/errors';

/** @internal Why a token was rejected, for an operator's log. It never contains the token. */
export interface Rejection {
  /** One of a small, fixed set, such as `expired` or `iss`: suitable for rate limits and metrics. */
  readonly kind: string;
  readonly reason: string;
}

/** The claims that a verifier requires of a token. */
export interface RequiredClaims {
  readonly issuer: string;
  readonly audience: string | false;
  readonly algorithms: readonly string[];
  readonly currentDate: Date;
}

export function tokenRejectionOf(
  error: errors.JOSEError,
  token: string,
  expected: RequiredClaims,
): Rejection {
  if (error instanceof errors.JWTExpired) {
    const agoS = Math.round(expected.currentDate.getTime() / 1_000 - Number(error.payload.exp));
    return { kind: 'expired', reason: `The token expired ${agoS} s ago.` };
  }
  if (error instanceof errors.JWTClaimValidationFailed) {
    return { kind: error.claim, reason: claimReason(error, expected) };
  }
  if (error instanceof errors.JOSEAlgNotAllowed) {
    const { alg } = decodeProtectedHeader(token);
    const reason = `The token is signed with ${quoted(alg)}; accepted are ${expected.algorithms.join(', ')}.`;
    return { kind: 'algorithm', reason };
  }
  if (error instanceof errors.JWKSNoMatchingKey) {
    const { kid, alg } = decodeProtectedHeader(token);
    return { kind: 'key', reason: `The issuer publishes no ${alg} key with kid ${quoted(kid)}.` };
  }
  if (error instanceof errors.JWSSignatureVerificationFailed) {
    return { kind: 'signature', reason: "The token's signature does not match the issuer's key." };
  }
  return { kind: 'malformed', reason: `The token is malformed: ${error.message.slice(0, 200)}.` };
}

/**
 * Describes a rejected claim. Claims are checked after the signature, so the values come from the issuer and
 * are safe to log.
 */
function claimReason(
  { claim, payload, message }: errors.JWTClaimValidationFailed,
  expected: RequiredClaims,
): string {
  const value = payload[claim];
  if (value === undefined && claim === 'aud') {
    return 'The token has no "aud" claim. To accept such tokens, set audience: false and authorizedParties.';
  }
  if (value === undefined) return `The token has no "${claim}" claim.`;
  if (claim === 'aud') {
    return `The token's audience is ${quoted(value)}, but ${quoted(expected.audience)} is configured.`;
  }
  if (claim === 'iss') {
    const isSlash = String(value).replace(/\/+$/, '') === expected.issuer.replace(/\/+$/, '');
    const hint = isSlash ? ` They differ only by a trailing slash: set issuer to ${quoted(value)}.` : '';
    return `The token's issuer is ${quoted(value)}, but ${quoted(expected.issuer)} is configured.${hint}`;
  }
  if (claim === 'nbf' && typeof value === 'number') {
    const inS = Math.round(value - expected.currentDate.getTime() / 1_000);
    return `The token is not valid for another ${inS} s (nbf): check the clocks of both machines.`;
  }
  return `The token has an invalid claim: ${message}.`;
}

const quoted = (value: unknown): string => String(JSON.stringify(value)).slice(0, 200);
