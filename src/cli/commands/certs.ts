import { X509Certificate } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join, resolve } from 'node:path';
import { describeError } from '../../foundation/std/index.ts';
import { describeCertificate, serviceIdentityDnsName } from '../../foundation/tls/index.ts';
import { issueCertificate } from '../../foundation/tls/issue/index.ts';
import {
  caLifetimeDays,
  clusterCertificateHosts,
  dayMs,
  openCertificateAuthority,
} from '../certificates.ts';
import { type CliCommandHandler, commandError, UsageError } from '../invocation.ts';
import { replaceFile } from '../replace-file.ts';
import { displayPath } from '../workspace.ts';

const defaultDays = 90;
const sharedName = 'cluster';

/** `holdfast certs [name...]`: creates the CA if there is none, and issues or renews each certificate. */
export const runCertsCommand: CliCommandHandler = async ({ args, options, folder, dataFolder, out }) => {
  const names = args.length > 0 ? args : [sharedName];
  const days = Number(options.days ?? defaultDays);
  const hosts = options.hosts?.split(',').map((host) => host.trim());
  const problem = usageProblem(names, hosts ?? [], days);
  if (problem !== undefined) throw new UsageError(problem);

  const home = resolve(folder, options.out ?? join(dataFolder, 'tls'));
  try {
    const issuer = openCertificateAuthority(home);
    const caEndMs = new X509Certificate(issuer.cert).validToDate.getTime();
    const notAfter = new Date(Math.min(Date.now() + days * dayMs, caEndMs));

    for (const commonName of names) {
      const file = (name: string): string => join(home, commonName, name);
      const isRenewal = existsSync(file('tls.crt'));
      const kept = hosts ?? (isRenewal ? hostsOf(file('tls.crt')) : []);
      const identity = commonName === sharedName ? [] : [serviceIdentityDnsName(commonName)];
      const all = [...new Set([...clusterCertificateHosts, ...identity, ...kept])];
      const { cert, key } = issueCertificate({ commonName, hosts: all, notAfter, issuer });
      mkdirSync(file(''), { recursive: true });
      // An existing bundle is appended to, because it may trust a second CA during a rotation.
      const trusted = existsSync(file('ca.crt')) ? readFileSync(file('ca.crt'), 'utf8') : '';
      if (!trusted.includes(issuer.cert)) replaceFile(file('ca.crt'), trusted + issuer.cert);
      replaceFile(file('tls.key'), key, 0o600);
      replaceFile(file('tls.crt'), cert);
      const what = describeCertificate(new X509Certificate(cert));
      out.line(`${isRenewal ? 'Renewed' : 'Issued'} ${what} in ${displayPath(file(''), folder)}.`);
    }

    out.line(
      `Keep ${displayPath(join(home, 'ca.key'), folder)} off the servers. To use a certificate, set:`,
    );
    const variables = { CERT: 'tls.crt', KEY: 'tls.key', CA: 'ca.crt' };
    for (const [variable, file] of Object.entries(variables)) {
      out.exact(`  HOLDFAST_TLS_${variable}=${join(home, names[0] ?? '', file)}`);
    }
  } catch (error) {
    throw commandError(
      `Cannot issue certificates in ${displayPath(home, folder)}: ${describeError(error)}`,
    );
  }
};

function usageProblem(
  names: readonly string[],
  hosts: readonly string[],
  days: number,
): string | undefined {
  const name = names.find((each) => !/^[a-z0-9][a-z0-9-]{0,62}$/.test(each));
  if (name !== undefined) return `A name must be lowercase letters, digits and dashes, not "${name}".`;
  const isHost = (each: string): boolean =>
    /^(\*\.)?[a-z\d-]{1,63}(\.[a-z\d-]{1,63}){0,20}$/i.test(each) ||
    (isIP(each) !== 0 && !each.includes('%'));
  const host = hosts.find((each) => !isHost(each));
  if (host !== undefined) return `--hosts must be DNS names or IP addresses, not "${host}".`;
  if (hosts.length > 40) return '--hosts takes at most 40 names.';
  if (!(days > 0 && days <= caLifetimeDays))
    return `--days must be a number above 0, up to ${caLifetimeDays}.`;
  return undefined;
}

function hostsOf(file: string): string[] {
  const names = new X509Certificate(readFileSync(file)).subjectAltName?.split(', ') ?? [];
  const hosts = names.map((name) => name.slice(name.indexOf(':') + 1));
  return hosts.filter((host) => host !== '0:0:0:0:0:0:0:1');
}
