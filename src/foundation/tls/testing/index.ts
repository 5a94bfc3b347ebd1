import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type CertificateAndKey, type CertificateRequest, issueCertificate } from '../issue/index.ts';

/** A throwaway CA whose certificates are laid out as Kubernetes mounts a Secret. */
export class TestCertificateAuthority {
  readonly folder: string = mkdtempSync(join(tmpdir(), 'holdfast-tls-'));
  readonly ca: CertificateAndKey;
  #versions = 0;

  constructor(commonName = 'test CA') {
    this.ca = issueCertificate({ commonName, notAfter: tomorrow() });
  }

  /** Returns options for a TLS client or server. */
  issue(commonName: string, request: Partial<CertificateRequest> = {}): CertificateAndKey & { ca: string } {
    const defaults = { commonName, hosts: ['localhost'], notAfter: tomorrow(), issuer: this.ca };
    return { ...issueCertificate({ ...defaults, ...request }), ca: this.ca.cert };
  }

  /** Publishes the files by swapping one symbolic link, and returns the variables that name them. */
  mount(name: string, { cert, key, ca } = this.issue(name)) {
    const path = (file: string): string => join(this.folder, name, file);
    const version = `..${++this.#versions}`;
    const isNew = mkdirSync(path(''), { recursive: true }) !== undefined;
    mkdirSync(path(version));
    for (const [file, text] of Object.entries({ 'tls.crt': cert, 'tls.key': key, 'ca.crt': ca })) {
      writeFileSync(path(`${version}/${file}`), text);
      if (isNew) symlinkSync(`..data/${file}`, path(file));
    }
    symlinkSync(version, path('..data_tmp'));
    renameSync(path('..data_tmp'), path('..data'));
    return {
      HOLDFAST_TLS_CERT: path('tls.crt'),
      HOLDFAST_TLS_KEY: path('tls.key'),
      HOLDFAST_TLS_CA: path('ca.crt'),
    };
  }

  remove(): void {
    rmSync(this.folder, { recursive: true });
  }
}

const tomorrow = (): Date => new Date(Date.now() + 86_400_000);
