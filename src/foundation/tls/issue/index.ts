import {
  createHash,
  createPrivateKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto';
import { isIP } from 'node:net';

/** A certificate and its private key, both PEM. */
export interface CertificateAndKey {
  readonly cert: string;
  readonly key: string;
}

export interface CertificateRequest {
  readonly commonName: string;
  /** DNS names and IP addresses. */
  readonly hosts?: readonly string[] | undefined;
  readonly notAfter: Date;
  /** A CA that this module issued. Without one the result is a self-signed CA. */
  readonly issuer?: CertificateAndKey | undefined;
}

/** Certificates are valid from this long ago, for machines whose clocks are behind. */
const backdateMs = 3_600_000;

/** Issues an X.509 v3 certificate (RFC 5280) with a new P-256 key, for use by both servers and clients. */
export function issueCertificate({
  commonName,
  hosts = [],
  notAfter,
  issuer,
}: CertificateRequest): CertificateAndKey {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const ca = issuer && new X509Certificate(issuer.cert);
  const extensions = [
    extension(oids.basicConstraints, ca ? sequence() : sequence(yes, der(0x02, [0])), yes),
    // The key usage bits: digitalSignature for a leaf certificate, or keyCertSign and cRLSign for a CA.
    extension(oids.keyUsage, der(0x03, ca ? [7, 0x80] : [1, 0x06]), yes),
    extension(oids.subjectKeyId, der(0x04, keyIdOf(publicKey))),
    extension(oids.authorityKeyId, sequence(der(0x80, keyIdOf(ca?.publicKey ?? publicKey)))),
    ...(ca ? [extension(oids.extendedKeyUsage, sequence(oids.serverAuth, oids.clientAuth))] : []),
    ...(hosts.length > 0 ? [extension(oids.subjectAltName, sequence(...hosts.map(generalName)))] : []),
  ];
  const notBefore = new Date(Math.min(Date.now(), notAfter.getTime()) - backdateMs);
  const signed = sequence(
    der(0xa0, der(0x02, [2])),
    der(0x02, [0x40, ...randomBytes(15)]),
    sequence(oids.ecdsaWithSha256),
    name(ca?.subject.replace(/^CN=/, '') ?? commonName),
    sequence(time(notBefore), time(notAfter)),
    name(commonName),
    spkiOf(publicKey),
    der(0xa3, sequence(...extensions)),
  );
  const signature = sign('sha256', signed, issuer ? createPrivateKey(issuer.key) : privateKey);
  const certificate = sequence(signed, sequence(oids.ecdsaWithSha256), der(0x03, [0, ...signature]));
  return {
    cert: new X509Certificate(certificate).toString(),
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }) as string,
  };
}

/** Encodes one DER value (ITU-T X.690) of less than 64 KiB. */
function der(tag: number, content: Uint8Array | readonly number[]): Buffer {
  const { length } = content;
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length];
  return Buffer.from([tag, ...size, ...content]);
}

const sequence = (...items: Buffer[]): Buffer => der(0x30, Buffer.concat(items));
const oid = (hex: string): Buffer => der(0x06, Buffer.from(hex, 'hex'));
const yes = der(0x01, [0xff]);
const oids = {
  commonName: oid('550403'),
  subjectKeyId: oid('551d0e'),
  keyUsage: oid('551d0f'),
  subjectAltName: oid('551d11'),
  basicConstraints: oid('551d13'),
  authorityKeyId: oid('551d23'),
  extendedKeyUsage: oid('551d25'),
  serverAuth: oid('2b06010505070301'),
  clientAuth: oid('2b06010505070302'),
  ecdsaWithSha256: oid('2a8648ce3d040302'),
};

const extension = (id: Buffer, value: Buffer, ...critical: Buffer[]): Buffer =>
  sequence(id, ...critical, der(0x04, value));
const name = (text: string): Buffer =>
  sequence(der(0x31, sequence(oids.commonName, der(0x0c, Buffer.from(text)))));
const spkiOf = (key: KeyObject): Buffer => key.export({ type: 'spki', format: 'der' });
const keyIdOf = (key: KeyObject): Buffer =>
  createHash('sha256').update(spkiOf(key)).digest().subarray(0, 20);

/** UTCTime through 2049, GeneralizedTime after. */
function time(date: Date): Buffer {
  const text = date.toISOString().replace(/[-:T]|\.\d+/g, '');
  return date.getUTCFullYear() < 2050
    ? der(0x17, Buffer.from(text.slice(2)))
    : der(0x18, Buffer.from(text));
}

function generalName(host: string): Buffer {
  if (isIP(host) === 0) return der(0x82, Buffer.from(host));
  if (isIP(host) === 4) return der(0x87, host.split('.').map(Number));
  const canonical = new URL(`http://[${host}]`).hostname.slice(1, -1);
  const [head = [], tail = []] = canonical.split('::').map((part) => part.split(':').filter(Boolean));
  const groups = [...head, ...Array<string>(8 - head.length - tail.length).fill(''), ...tail];
  return der(0x87, Buffer.from(groups.map((group) => group.padStart(4, '0')).join(''), 'hex'));
}
