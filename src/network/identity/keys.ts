import { createPrivateKey, hkdfSync } from 'node:crypto';
import type { JWK } from 'jose';
import { calculateJwkThumbprint } from 'jose/jwk/thumbprint';
import { exportJWK } from 'jose/key/export';
import { generateKeyPair } from 'jose/key/generate/keypair';
import { importJWK } from 'jose/key/import';

/** A set of public keys (RFC 7517, 5). */
export interface PublicKeys {
  readonly keys: readonly JWK[];
}

/** A private key, with the key id that tokens refer to. */
export interface SigningKey {
  readonly id: string;
  readonly privateKey: CryptoKey;
  readonly publicKey: JWK;
}

/** Ed25519 (RFC 8037): small, quick to sign, and without parameters to get wrong. */
export async function createSigningKey(): Promise<SigningKey> {
  const { privateKey, publicKey } = await generateKeyPair('EdDSA', { extractable: true });
  const jwk = await exportJWK(publicKey);
  const id = await calculateJwkThumbprint(jwk);
  return { id, privateKey, publicKey: { ...jwk, kid: id, alg: 'EdDSA', use: 'sig' } };
}

/** What precedes the seed of an Ed25519 key in PKCS #8 (RFC 8410, 7). */
const seedPrefix = Buffer.from('302e020100300506032b657004220420', 'hex');

/** @internal Returns the same key in every process that has the secret. */
export function deriveSigningKey(secret: string): Promise<SigningKey> {
  const seed = Buffer.from(hkdfSync('sha256', secret, '', 'holdfast gateway identity', 32));
  const key = createPrivateKey({ key: Buffer.concat([seedPrefix, seed]), format: 'der', type: 'pkcs8' });
  return importSigningKey(JSON.stringify(key.export({ format: 'jwk' })));
}

/** Exports a key as text, so that several instances can sign with it. The result is a secret. */
export async function exportSigningKey({ privateKey }: SigningKey): Promise<string> {
  return JSON.stringify(await exportJWK(privateKey));
}

export async function importSigningKey(text: string): Promise<SigningKey> {
  const secret = JSON.parse(text) as JWK;
  const { d: _private, ...jwk } = secret;
  const id = await calculateJwkThumbprint(jwk);
  const privateKey = (await importJWK(secret, 'EdDSA')) as CryptoKey;
  return { id, privateKey, publicKey: { ...jwk, kid: id, alg: 'EdDSA', use: 'sig' } };
}

/**
 * Signs with its newest key, and also publishes earlier keys while their tokens may still be valid.
 * Invariant: `current` is the first of the public keys.
 */
export class KeySet {
  #keys: readonly SigningKey[];
  readonly #keysKept: number;

  constructor(keys: readonly [SigningKey, ...SigningKey[]], keysKept = 2) {
    this.#keys = keys;
    this.#keysKept = keysKept;
  }

  get current(): SigningKey {
    return this.#keys[0] as SigningKey;
  }

  get publicKeys(): PublicKeys {
    return { keys: this.#keys.map(({ publicKey }) => publicKey) };
  }

  rotate(next: SigningKey): void {
    this.#keys = [next, ...this.#keys].slice(0, this.#keysKept);
  }
}
