import { createPrivateKey, randomBytes, X509Certificate } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HoldfastError } from '../foundation/std/index.ts';
import {
  clusterTlsServerName,
  describeCertificate,
  serviceIdentityDnsName,
} from '../foundation/tls/index.ts';
import { type CertificateAndKey, issueCertificate } from '../foundation/tls/issue/index.ts';
import { replaceFile } from './replace-file.ts';

export const dayMs = 86_400_000;
export const caLifetimeDays = 3_650;
export const clusterCertificateHosts = [clusterTlsServerName, 'localhost', '127.0.0.1', '::1'];

/**
 * Opens the certificate authority, or creates one. An existing CA is never replaced, because every
 * certificate that it signed would stop being trusted.
 */
export function openCertificateAuthority(home: string): CertificateAndKey {
  const certFile = join(home, 'ca.crt');
  const keyFile = join(home, 'ca.key');
  if (!existsSync(certFile) && !existsSync(keyFile)) {
    const commonName = `Holdfast CA ${randomBytes(4).toString('hex')}`;
    const { cert, key } = issueCertificate({
      commonName,
      notAfter: new Date(Date.now() + caLifetimeDays * dayMs),
    });
    mkdirSync(home, { recursive: true, mode: 0o700 });
    writeFileSync(keyFile, key, { mode: 0o600, flag: 'wx', flush: true });
    writeFileSync(certFile, cert, { flag: 'wx', flush: true });
  }
  const pair = { cert: readFileSync(certFile, 'utf8'), key: readFileSync(keyFile, 'utf8') };
  const ca = new X509Certificate(pair.cert);
  const isOurs = /^CN=Holdfast CA \w+$/.test(ca.subject) && ca.checkPrivateKey(createPrivateKey(pair.key));
  if (isOurs && ca.validToDate.getTime() > Date.now()) return pair;
  const why = isOurs ? 'has expired' : 'and ca.key are not a CA that this command created';
  throw new HoldfastError(
    'failed_precondition',
    `The ${describeCertificate(ca)} ${why}: use another --out.`,
  );
}

/**
 * Issues a service's own certificate into a folder, unless it is already there. Its private key never leaves
 * the CA's machine, so the certificate is valid for as long as the CA, and needs no renewal.
 */
export function ensureServiceCertificate(
  folder: string,
  name: string,
  issuer: CertificateAndKey,
  keyMode: number,
): void {
  const file = (each: string): string => join(folder, each);
  const isComplete = ['tls.key', 'tls.crt', 'ca.crt'].every((each) => existsSync(file(each)));
  if (isComplete && readFileSync(file('ca.crt'), 'utf8') === issuer.cert) return;
  const hosts = [...clusterCertificateHosts, serviceIdentityDnsName(name)];
  const notAfter = new X509Certificate(issuer.cert).validToDate;
  const { cert, key } = issueCertificate({ commonName: name, hosts, notAfter, issuer });
  mkdirSync(folder, { recursive: true });
  replaceFile(file('tls.key'), key, keyMode);
  replaceFile(file('tls.crt'), cert);
  // `ca.crt` is written last, because it marks the folder as complete.
  replaceFile(file('ca.crt'), issuer.cert);
}
