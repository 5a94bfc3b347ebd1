import type { X509Certificate } from 'node:crypto';

/**
 * Identifies a certificate in an error message. The names come from the peer, so they are truncated and
 * quoted.
 */
export function describeCertificate({ subject, issuer, serialNumber, validTo }: X509Certificate): string {
  const name = (text = ''): string => JSON.stringify(text.replaceAll('\n', ', ').slice(0, 120));
  const serial = serialNumber.slice(0, 40);
  return `certificate ${name(subject)} (issuer ${name(issuer)}, serial ${serial}, valid until ${validTo})`;
}

/** Turns OpenSSL's code for a failed verification into a reason. */
export function describeTlsVerificationFailure(code: unknown, fallback = String(code)): string {
  if (code === 'CERT_HAS_EXPIRED') return 'it has expired';
  const isUntrusted = /SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|CERT_SIGNATURE/.test(String(code));
  return isUntrusted ? `its issuer is not trusted (${code})` : fallback;
}
