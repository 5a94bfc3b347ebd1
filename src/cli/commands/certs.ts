import { createPrivateKey, randomBytes, X509Certificate } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join, resolve } from 'node:path';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import { clusterServerName, describeCertificate } from '../../foundation/tls/index.ts';
import { issueCertificate, type KeyPair } from '../../foundation/tls/issue/index.ts';
import { exitCodes, type RunCommand } from '../invocation.ts';
import { findWorkspace, shown } from '../workspace.ts';

const dayMs = 86_400_000;
const caDays = 3_650;
const defaultDays = 90;
const defaultHosts = [clusterServerName, 'localhost', '127.0.0.1', '::1'];

/** `holdfast certs [name...]`: creates the CA if there is none, and issues or renews each certificate. */
export const run: RunCommand = async ({ args, options, folder, out, err }) => {
  const names = args.length > 0 ? args : ['cluster'];
  const days = Number(options.days ?? defaultDays);
  const hosts = options.hosts?.split(',').map((host) => host.trim());
  const problem = usageProblem(names, hosts ?? [], days);
  if (problem !== undefined) {
    err.line(problem);
    return exitCodes.usage;
  }
  const home = resolve(folder, options.out ?? join(findWorkspace(options, folder).dataFolder, 'tls'));
  try {
    const issuer = openAuthority(home);
    const caEndMs = new X509Certificate(issuer.cert).validToDate.getTime();
    const notAfter = new Date(Math.min(Date.now() + days * dayMs, caEndMs));
    for (const commonName of names) {
      const file = (name: string): string => join(home, commonName, name);
      const isRenewal = existsSync(file('tls.crt'));
      const kept = hosts ?? (isRenewal ? hostsOf(file('tls.crt')) : []);
      const all = [...new Set([...defaultHosts, ...kept])];
      const { cert, key } = issueCertificate({ commonName, hosts: all, notAfter, issuer });
      mkdirSync(file(''), { recursive: true });
      // An existing bundle may trust a second CA during a rotation.
      const trusted = existsSync(file('ca.crt')) ? readFileSync(file('ca.crt'), 'utf8') : '';
      if (!trusted.includes(issuer.cert)) replace(file('ca.crt'), trusted + issuer.cert, 0o644);
      replace(file('tls.key'), key, 0o600);
      replace(file('tls.crt'), cert, 0o644);
      const what = describeCertificate(new X509Certificate(cert));
      out.line(`${isRenewal ? 'Renewed' : 'Issued'} ${what} in ${shown(file(''), folder)}.`);
    }
    out.line(`Keep ${shown(join(home, 'ca.key'), folder)} off the servers. To use a certificate, set:`);
    const variables = { CERT: 'tls.crt', KEY: 'tls.key', CA: 'ca.crt' };
    for (const [variable, file] of Object.entries(variables)) {
      out.exact(`  HOLDFAST_TLS_${variable}=${join(home, names[0] ?? '', file)}`);
    }
    return exitCodes.fine;
  } catch (error) {
    err.line(`Cannot issue certificates in ${shown(home, folder)}: ${describeError(error)}`);
    return exitCodes.failed;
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
  if (!(days > 0 && days <= caDays)) return `--days must be a number above 0, up to ${caDays}.`;
  return undefined;
}

/** Never replaces a CA: every certificate that it signed would stop being trusted. */
function openAuthority(home: string): KeyPair {
  const [certFile, keyFile] = [join(home, 'ca.crt'), join(home, 'ca.key')];
  if (!existsSync(certFile) && !existsSync(keyFile)) {
    const commonName = `Holdfast CA ${randomBytes(4).toString('hex')}`;
    const { cert, key } = issueCertificate({ commonName, notAfter: new Date(Date.now() + caDays * dayMs) });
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

function hostsOf(file: string): string[] {
  const names = new X509Certificate(readFileSync(file)).subjectAltName?.split(', ') ?? [];
  const hosts = names.map((name) => name.slice(name.indexOf(':') + 1));
  return hosts.filter((host) => host !== '0:0:0:0:0:0:0:1');
}

/** A reader sees the old file or the new one, never a part. */
function replace(file: string, text: string, mode: number): void {
  const temporary = `${file}.${process.pid}`;
  writeFileSync(temporary, text, { mode, flush: true });
  renameSync(temporary, file);
}
