import { type DatabasePlace, openDatabase } from 'holdfast/database';
import { nodeHost } from 'holdfast/host/node';
import { createSigningKey, KeySet, type TokenContent, TokenIssuer } from 'holdfast/identity';
import { base64url, decodeJwt, UnsecuredJWT } from 'jose';
import { issuerName, tokenAudience } from '../../tokens.ts';
import { openSigningKeys } from '../signing-keys.ts';

const host = nodeHost({ faultsAllowed: false });
const { clock } = host;
const lifetimeMs = 60_000;

/** Signs a token with the key from authen's database. It is valid except as `content` overrides it. */
export async function forgedToken(place: DatabasePlace, content: Partial<TokenContent>): Promise<string> {
  const database = await openDatabase(place, { host });
  try {
    const keys = await openSigningKeys(database, clock);
    const claims = { session: 0, user_type: 'customer' };
    return await keys.issue({ user: '1', audience: tokenAudience, lifetimeMs, claims, ...content });
  } finally {
    await database.destroy();
  }
}

/** Derives tokens with one defect each from a valid one, labelled by that defect. */
export async function badTokens(
  place: DatabasePlace,
  good: string,
  otherId: number,
): Promise<readonly (readonly [what: string, token: string])[]> {
  const [head, body, signature] = good.split('.') as [string, string, string];
  const claims = decodeJwt(good);
  const user = String(claims.sub);
  const stranger = new TokenIssuer(issuerName, new KeySet([await createSigningKey()]), clock);
  const likeOurs = { user, audience: tokenAudience, lifetimeMs, claims: { session: 0 } };
  const swapped = base64url.encode(JSON.stringify({ ...claims, sub: String(otherId) }));
  const forged = (content: Partial<TokenContent>) => forgedToken(place, { user, ...content });
  return [
    ['of another key', await stranger.issue(likeOurs)],
    ['expired', await forged({ lifetimeMs: -lifetimeMs })],
    ['for another audience', await forged({ audience: 'chat' })],
    ['of another session', await forged({ claims: { session: 1 } })],
    ['of nobody', await forged({ user: '999999' })],
    ['with a swapped id', `${head}.${swapped}.${signature}`],
    ['with alg none', new UnsecuredJWT(claims).encode()],
    ['without a signature', `${head}.${body}.`],
    ['no token', 'hello'],
  ];
}
