import type { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { SecureContext } from 'node:tls';
import { describeError, HoldfastError } from '../std/index.ts';
import { nodeCrypto, nodeTls } from './builtin.ts';
import { describeCertificate } from './describe.ts';
import { limits } from './limits.ts';

/** Paths of PEM files. */
export interface TlsPaths {
  /** The certificate, followed by any intermediates. */
  readonly cert: string;
  readonly key: string;
  /** The trusted CAs. */
  readonly ca?: string | undefined;
}

/** One consistent version of the files. */
export interface TlsCredentials {
  readonly pem: { readonly cert: string; readonly key: string; readonly ca?: string };
  readonly certificate: X509Certificate;
  readonly context: SecureContext;
}

/**
 * Certificate files that may change. They are read by path when a connection needs them, so it does not
 * matter whether they are rewritten, renamed or swapped behind a symbolic link. Files that are unusable, as
 * between the writes of a certificate and its key, leave the previous version in use.
 */
export class ReloadingCertificateFiles {
  readonly paths: TlsPaths;
  /** Notified of each reload, and once of each problem that prevents one. */
  readonly observers = new Set<(problem: string | undefined, current: TlsCredentials) => void>();
  #current: TlsCredentials;
  #readAtMs = performance.now();
  #problem: string | undefined;

  /** Throws `invalid_argument`, naming the file, if one is unusable or the certificate has expired. */
  constructor(paths: TlsPaths) {
    this.paths = paths;
    this.#current = load(paths, undefined);
  }

  get current(): TlsCredentials {
    const nowMs = performance.now();
    if (nowMs - this.#readAtMs < limits.reloadMs) return this.#current;
    this.#readAtMs = nowMs;
    const before = this.#current;
    const problemBefore = this.#problem;
    try {
      this.#current = load(this.paths, before);
      this.#problem = undefined;
    } catch (error) {
      this.#problem = describeError(error);
    }
    if (this.#current !== before || (this.#problem !== undefined && this.#problem !== problemBefore)) {
      for (const observe of this.observers) observe(this.#problem, this.#current);
    }
    return this.#current;
  }
}

/** Returns an error if the certificate from `file` has expired. */
export function certificateExpiryErrorOf(
  certificate: X509Certificate,
  file: string,
): HoldfastError | undefined {
  if (certificate.validToDate.getTime() >= Date.now()) return undefined;
  const text = `The ${describeCertificate(certificate)} in ${file} has expired: renew it.`;
  return new HoldfastError('invalid_argument', text);
}

function load(paths: TlsPaths, before: TlsCredentials | undefined): TlsCredentials {
  const read = (file: string): string =>
    attempt(`${file} cannot be read`, () => readFileSync(file, 'utf8'));
  const pem = { cert: read(paths.cert), key: read(paths.key), ...(paths.ca && { ca: read(paths.ca) }) };
  if (JSON.stringify(pem) === JSON.stringify(before?.pem)) return before as TlsCredentials;
  const { X509Certificate, createPrivateKey } = nodeCrypto();
  const parse = (text: string, file: string | undefined): X509Certificate =>
    attempt(`${file} is not a PEM certificate`, () => new X509Certificate(text));
  const certificate = parse(pem.cert, paths.cert);
  // OpenSSL silently skips a CA that it cannot parse, such as one in a half-written file.
  for (const each of pem.ca?.split(/(?<=-----END CERTIFICATE-----)(?=[\s\S]*-----BEGIN)/) ?? []) {
    parse(each, paths.ca);
  }
  const key = attempt(`${paths.key} is not an unencrypted PEM key`, () => createPrivateKey(pem.key));
  if (!certificate.checkPrivateKey(key)) {
    throw new HoldfastError('invalid_argument', `${paths.key} is not the key of ${paths.cert}.`);
  }
  const expiry = certificateExpiryErrorOf(certificate, paths.cert);
  if (expiry !== undefined) throw expiry;
  if (before !== undefined && certificate.validFromDate.getTime() > Date.now()) {
    throw new HoldfastError(
      'invalid_argument',
      `${paths.cert} is not valid until ${certificate.validFrom}.`,
    );
  }
  const context = attempt(`${paths.cert} cannot be used`, () => nodeTls().createSecureContext(pem));
  return { pem, certificate, context };
}

function attempt<T>(failure: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw new HoldfastError('invalid_argument', `${failure} (${describeError(error)}).`);
  }
}
