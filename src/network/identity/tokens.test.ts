import { base64url, SignJWT, UnsecuredJWT } from 'jose';
import { describe, expect, it } from 'vitest';
import type { Clock } from '../../foundation/host/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import {
  createSigningKey,
  IdentityTokenCache,
  KeySet,
  KeySource,
  type PublicKeys,
  TokenIssuer,
  TokenVerifier,
} from './index.ts';

/** A clock that the test advances by hand. */
class HandClock implements Clock {
  atMs = 1_700_000_000_123;
  nowMs = (): number => this.atMs;
  wallMs = (): number => this.atMs;
  setTimer(): never {
    throw new Error('Nothing here waits.');
  }
}

async function stage() {
  const clock = new HandClock();
  const keys = new KeySet([await createSigningKey()]);
  const issuer = new TokenIssuer('authen', keys, clock);
  let fetched = 0;
  let answer: () => Promise<PublicKeys> = async () => keys.publicKeys;
  const source = new KeySource(() => {
    fetched += 1;
    return answer();
  }, clock);
  const verifier = new TokenVerifier({ issuer: 'authen', audience: 'shop', keys: source, clock });
  const issue = (content: object = {}): Promise<string> =>
    issuer.issue({ user: '7', audience: 'shop', lifetimeMs: 60_000, ...content });
  return {
    clock,
    keys,
    issuer,
    verifier,
    issue,
    fetched: () => fetched,
    answerKeys: (next: typeof answer) => {
      answer = next;
    },
  };
}

const codeOf = (error: unknown): string => (error as HoldfastError).code;
const refused = async (verifier: TokenVerifier, token: string): Promise<string> =>
  verifier.verify(token).then(() => 'accepted', codeOf);

describe('a token', () => {
  it('a token identifies its user until it expires', async () => {
    const { verifier, issue, clock } = await stage();
    const token = await issue({ claims: { role: 'admin' } });
    expect(verifier.known(token)).toBeUndefined();
    const identity = await verifier.verify(token);
    expect(identity).toMatchObject({ user: '7', issuedAtMs: clock.atMs, claims: { role: 'admin' } });
    expect(verifier.known(token)).toBe(identity);
    clock.atMs += 59_000;
    expect(verifier.known(token)).toBe(identity);
    clock.atMs += 10_000;
    expect(verifier.known(token)).toBeUndefined();
    expect(await refused(verifier, token)).toBe('unauthenticated');
  });

  it('a token is rejected when it is forged, malformed, or for another issuer or audience', async () => {
    const { verifier, issue, clock, keys } = await stage();
    const good = await issue();
    const [head, body, signature] = good.split('.') as [string, string, string];
    const stranger = new TokenIssuer('authen', new KeySet([await createSigningKey()]), clock);
    const content = { user: '7', audience: 'shop', lifetimeMs: 60_000 };
    const otherUser = base64url.encode(
      new TextDecoder().decode(base64url.decode(body)).replace('"7"', '"1"'),
    );
    const secret = new TextEncoder().encode(JSON.stringify(keys.publicKeys.keys[0]));
    const bad = {
      'of another key': await stranger.issue(content),
      'of another issuer': await new TokenIssuer('mallory', keys, clock).issue(content),
      'for another audience': await issue({ audience: 'bank' }),
      'with a swapped user': `${head}.${otherUser}.${signature}`,
      'without a signature': `${head}.${body}.`,
      'with alg none': new UnsecuredJWT({ sub: '7', aud: 'shop', iss: 'authen' })
        .setIssuedAt()
        .setExpirationTime('1h')
        .encode(),
      'signed with the public key as a secret': await new SignJWT({ sub: '7', aud: 'shop', iss: 'authen' })
        .setProtectedHeader({ alg: 'HS256', kid: keys.current.id })
        .setIssuedAt()
        .setExpirationTime('1h')
        .sign(secret),
      'that never expires': await new SignJWT({ sub: '7', aud: 'shop', iss: 'authen', iat: 1 })
        .setProtectedHeader({ alg: 'EdDSA', kid: keys.current.id })
        .sign(keys.current.privateKey),
      'no token at all': 'hello',
      empty: '',
      'too long': 'a.'.repeat(5_000),
    };
    for (const [what, token] of Object.entries(bad)) {
      expect([what, await refused(verifier, token)]).toEqual([what, 'unauthenticated']);
    }
    expect(await refused(verifier, good)).toBe('accepted');
  });

  it('a token has its verdict cached after one verification, whether valid or not', async () => {
    const { verifier, issue } = await stage();
    const token = await issue();
    const bad = `${token.slice(0, -4)}AAAA`;
    await verifier.verify(token);
    expect(await refused(verifier, bad)).toBe('unauthenticated');
    expect([verifier.known(token)?.user, verifier.known(bad)]).toEqual(['7', null]);
  });

  it('a token stays cached during a flood of invalid tokens, whose own cache is bounded', async () => {
    const { verifier, issue } = await stage();
    const good = await issue();
    await verifier.verify(good);
    const bad = (number: number): string => `e30.${number}.e30`;
    for (let number = 0; number < 2_000; number++) await refused(verifier, bad(number));
    expect(verifier.known(good)).toMatchObject({ user: '7' });
    expect([verifier.known(bad(0)), verifier.known(bad(1_999))]).toEqual([undefined, null]);
  });

  it('a token is rejected once its user is revoked, unless it was issued later', async () => {
    const { verifier, issue, clock } = await stage();
    const [first, second, other] = [
      await issue(),
      await issue({ claims: { n: 2 } }),
      await issue({ user: '8' }),
    ];
    await verifier.verify(first);
    await verifier.verify(other);
    clock.atMs += 1;
    verifier.revoke('7');
    expect([verifier.known(first), await refused(verifier, first)]).toEqual([undefined, 'unauthenticated']);
    expect(await refused(verifier, second)).toBe('unauthenticated');
    expect(verifier.known(other)?.user).toBe('8');
    clock.atMs += 1;
    expect(await refused(verifier, await issue())).toBe('accepted');
  });
});

describe('public keys', () => {
  it('public keys are refetched after a rotation, but only once for a repeated unknown key', async () => {
    const { verifier, issue, keys, clock, fetched } = await stage();
    await verifier.verify(await issue());
    expect(fetched()).toBe(1);
    keys.rotate(await createSigningKey());
    clock.atMs += 10_000;
    expect(await refused(verifier, await issue())).toBe('accepted');
    expect(fetched()).toBe(2);
    const stranger = new TokenIssuer('authen', new KeySet([await createSigningKey()]), clock);
    for (let user = 0; user < 10; user++) {
      const token = await stranger.issue({ user: String(user), audience: 'shop', lifetimeMs: 60_000 });
      expect(await refused(verifier, token)).toBe('unauthenticated');
    }
    // The unknown key causes one fetch.
    expect(fetched()).toBe(3);
  });

  it('accepts all tokens of a new key that arrive together, right after a key fetch', async () => {
    const { verifier, issue, keys, fetched } = await stage();
    await verifier.verify(await issue());
    keys.rotate(await createSigningKey());
    const tokens = await Promise.all(['a', 'b', 'c'].map((user) => issue({ user })));
    await Promise.all(tokens.map((token) => verifier.verify(token)));
    expect(fetched()).toBe(2);
  });

  it('a new key is unavailable while the issuer is down, and is accepted afterwards', async () => {
    const { verifier, issue, keys, clock, answerKeys } = await stage();
    await verifier.verify(await issue());
    keys.rotate(await createSigningKey());
    const token = await issue();
    answerKeys(() => Promise.reject(new Error('down')));
    expect(await refused(verifier, token)).toBe('unavailable');
    answerKeys(async () => keys.publicKeys);
    clock.atMs += 5_000;
    expect(await refused(verifier, token)).toBe('accepted');
  });

  it('public keys stay valid while the issuer is down; with none, verification is unavailable', async () => {
    const { verifier, issue, clock, answerKeys } = await stage();
    await verifier.verify(await issue());
    answerKeys(() => Promise.reject(new HoldfastError('unavailable', 'authen is away.')));
    clock.atMs += 3_600_000;
    expect(await refused(verifier, await issue())).toBe('accepted');
    const fresh = await stage();
    fresh.answerKeys(() => Promise.reject(new HoldfastError('unavailable', 'authen is away.')));
    expect(await refused(fresh.verifier, await fresh.issue())).toBe('unavailable');
    fresh.clock.atMs += 6_000;
    fresh.answerKeys(async () => fresh.keys.publicKeys);
    expect(await refused(fresh.verifier, await fresh.issue())).toBe('accepted');
  });
});

describe('an identity token', () => {
  it('an identity token is valid for one service only, and is renewed before it expires', async () => {
    const { verifier, issue, clock } = await stage();
    const gatewayKeys = new KeySet([await createSigningKey()]);
    const passes = new IdentityTokenCache(new TokenIssuer('gateway', gatewayKeys, clock), clock);
    const identity = await verifier.verify(await issue({ claims: { role: 'admin' } }));
    expect(passes.known(identity, 'chat')).toBeUndefined();
    const pass = await passes.make(identity, 'chat');
    expect(passes.known(identity, 'chat')).toBe(pass);
    expect(passes.known(identity, 'authen')).toBeUndefined();
    const keys = new KeySource(async () => gatewayKeys.publicKeys, clock);
    const chat = new TokenVerifier({ issuer: 'gateway', audience: 'chat', keys, clock });
    expect(await chat.verify(pass)).toMatchObject({ user: '7', claims: { role: 'admin', aud: 'chat' } });
    const authen = new TokenVerifier({ issuer: 'gateway', audience: 'authen', keys, clock });
    expect(await refused(authen, pass)).toBe('unauthenticated');
    clock.atMs += 41_000;
    expect(passes.known(identity, 'chat')).toBeUndefined();
    expect(await refused(chat, pass)).toBe('accepted');
  });
});

it('keeps the later of two revocations that arrive out of order', async () => {
  const { verifier, issue, clock } = await stage();
  const token = await issue();
  verifier.revoke('7');
  verifier.revoke('7', clock.wallMs() - 60_000);
  expect(await refused(verifier, token)).toBe('unauthenticated');
});

it('accepts a new key right after an unknown one caused a fetch, and bounds such fetches', async () => {
  const { verifier, issue, clock, answerKeys, fetched } = await stage();
  const foreign = async () => {
    const keys = new KeySet([await createSigningKey()]);
    const content = { user: '7', audience: 'shop', lifetimeMs: 60_000 };
    return { keys, token: await new TokenIssuer('authen', keys, clock).issue(content) };
  };
  await verifier.verify(await issue());
  expect(await refused(verifier, (await foreign()).token)).toBe('unauthenticated');
  const { keys, token } = await foreign();
  answerKeys(async () => keys.publicKeys);
  expect(await refused(verifier, token)).toBe('accepted');
  for (let count = 0; count < 20; count++) await refused(verifier, (await foreign()).token);
  expect(fetched()).toBe(9);
});
