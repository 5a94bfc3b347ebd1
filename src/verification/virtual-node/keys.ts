import crypto, { KeyObject } from 'node:crypto';
import { throwSimulationEscape } from './escapes.ts';
import type { AnyFunction, MonkeyPatchSet } from './patch.ts';
import type { VirtualProcess } from './process.ts';
import { seededBytes } from './random.ts';

// Node generates a key as usual, which checks the arguments. A key of the same kind, made of seeded bytes, is
// then returned in its place.

interface Pair<Key> {
  readonly publicKey: Key;
  readonly privateKey: Key;
}

export function patchCryptoKeys(patches: MonkeyPatchSet): void {
  const { generateKeySync, generateKeyPairSync } = crypto;
  const secret = (process: VirtualProcess, type: 'aes', options: { length: number }): KeyObject =>
    seededLike(process, generateKeySync(type, options));
  const pair = (
    process: VirtualProcess,
    type: string,
    options: Record<string, never> = {},
  ): Pair<unknown> => {
    const { publicKeyEncoding, privateKeyEncoding, ...kind } = options;
    const key = seededLike(process, (generateKeyPairSync as AnyFunction)(type, kind).privateKey);
    const encoded = (each: KeyObject, encoding: never | undefined): unknown =>
      encoding ? each.export(encoding) : each;
    return {
      publicKey: encoded(crypto.createPublicKey(key), publicKeyEncoding),
      privateKey: encoded(key, privateKeyEncoding),
    };
  };
  patches.replace(
    crypto,
    'generateKeySync',
    (process) => (type, options) => secret(process, type, options),
  );
  patches.replace(crypto, 'generateKey', (process) => (type, options, callback) => {
    void process
      .deliver(Promise.resolve(secret(process, type, options)))
      .then((key) => callback(null, key));
  });
  patches.replace(
    crypto,
    'generateKeyPairSync',
    (process) => (type, options) => pair(process, type, options),
  );
  patches.replace(crypto, 'generateKeyPair', (process) => (type, ...rest) => {
    const callback = rest.pop();
    const made = process.deliver(Promise.resolve(pair(process, type, rest[0])));
    void made.then(({ publicKey, privateKey }) => callback(null, publicKey, privateKey));
  });
  patchWebCrypto(patches);
  patchAgreements(patches);
}

function patchWebCrypto(patches: MonkeyPatchSet): void {
  patches.replace(
    Object.getPrototypeOf(crypto.subtle),
    'generateKey',
    (process, generate) => async (algorithm, isExtractable, usages) => {
      const real: CryptoKey | Pair<CryptoKey> = await generate.call(crypto.subtle, algorithm, true, usages);
      const convert = (key: KeyObject, like: CryptoKey, canExport: boolean): unknown =>
        key.toCryptoKey(like.algorithm, canExport, like.usages);
      if ('type' in real) return convert(seededLike(process, KeyObject.from(real)), real, isExtractable);
      const key = seededLike(process, KeyObject.from(real.privateKey));
      return {
        publicKey: convert(crypto.createPublicKey(key), real.publicKey, true),
        privateKey: convert(key, real.privateKey, isExtractable),
      };
    },
  );
}

function patchAgreements(patches: MonkeyPatchSet): void {
  for (const name of ['generatePrime', 'generatePrimeSync', 'createDiffieHellman', 'getDiffieHellman']) {
    patches.replace(
      crypto,
      name,
      (process) => () => throwSimulationEscape(process, `called crypto.${name}`, 'use a fixed key'),
    );
  }
  patches.replace(
    crypto.ECDH.prototype,
    'generateKeys',
    (process, generate) =>
      function (encoding, format) {
        generate.call(this);
        this.setPrivateKey(scalar(process, Math.floor(this.getPublicKey().length / 2)));
        return this.getPublicKey(encoding, format);
      },
  );
}

function seededLike(process: VirtualProcess, key: KeyObject): KeyObject {
  const { asymmetricKeyType: type, asymmetricKeyDetails: details = {} } = key;
  if (type === undefined) return crypto.createSecretKey(seededBytes(process, key.symmetricKeySize ?? 0));
  if (/^(ed|x)\d+$/.test(type)) {
    // The key's bytes are the end of its PKCS #8 form (RFC 8410, 7).
    const der = key.export({ format: 'der', type: 'pkcs8' });
    der.set(seededBytes(process, der.length - 16), 16);
    return crypto.createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
  }
  if (type === 'rsa') return rsaKey(process, details.modulusLength ?? 0, details.publicExponent ?? 0n);
  if (type !== 'ec') return throwSimulationEscape(process, `generated a ${type} key`, 'use a fixed key');
  const jwk = key.export({ format: 'jwk' });
  const size = Buffer.from(jwk.d ?? '', 'base64url').length;
  const curve = crypto.createECDH(details.namedCurve ?? '');
  const d = scalar(process, size);
  curve.setPrivateKey(d);
  const point = curve.getPublicKey();
  const parts = { d, x: point.subarray(1, 1 + size), y: point.subarray(1 + size) };
  return fromParts(jwk, parts);
}

/** The leading zero byte keeps the private scalar below the order of the curve. */
const scalar = (process: VirtualProcess, size: number): Buffer => seededBytes(process, size).fill(0, 0, 1);

/** Builds an RSA private key from seeded random numbers (RFC 8017, 3.2). */
function rsaKey(process: VirtualProcess, bits: number, e: bigint): KeyObject {
  const prime = (length: number): bigint => {
    const drawn = BigInt(`0x${seededBytes(process, Math.ceil(length / 8)).toString('hex')}`);
    let candidate = BigInt.asUintN(length, drawn) | (3n << BigInt(length - 2)) | 1n;
    while (candidate % e === 1n || !crypto.checkPrimeSync(candidate)) candidate += 2n;
    return candidate;
  };
  const p = prime(Math.ceil(bits / 2));
  const q = prime(Math.floor(bits / 2));
  const d = inverse(e, (p - 1n) * (q - 1n));
  const numbers = { n: p * q, e, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: inverse(q, p) };
  const parts = Object.entries(numbers).map(([name, value]) => {
    const hex = value.toString(16);
    return [name, Buffer.from(hex.length % 2 === 0 ? hex : `0${hex}`, 'hex')];
  });
  return fromParts({ kty: 'RSA' }, Object.fromEntries(parts));
}

/** The extended Euclidean algorithm. */
function inverse(value: bigint, modulus: bigint): bigint {
  let a = value;
  let b = modulus;
  let x = 1n;
  let y = 0n;
  while (b !== 0n) [a, b, x, y] = [b, a % b, y, x - (a / b) * y];
  return (x + modulus) % modulus;
}

function fromParts(jwk: object, parts: Readonly<Record<string, Buffer>>): KeyObject {
  const encoded = Object.entries(parts).map(([name, bytes]) => [name, bytes.toString('base64url')]);
  return crypto.createPrivateKey({ key: { ...jwk, ...Object.fromEntries(encoded) }, format: 'jwk' });
}
