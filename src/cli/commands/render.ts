import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { basename, dirname, join, resolve } from 'node:path';
import { describeError } from '../../foundation/std/index.ts';
import {
  type Ingress,
  planDeployment,
  processesThatMayUseSqlite,
  renderCompose,
  renderKubernetes,
} from '../../operations/deploy/index.ts';
import { fillPlaceholders } from '../../operations/topology/index.ts';
import { readPackageManifest } from '../init/monorepo.ts';
import { holdfastPackageFolder } from '../init/project.ts';
import { type CliCommandHandler, type CommandInvocation, commandError, UsageError } from '../invocation.ts';
import { type LoadedProject, requireProject } from '../project.ts';
import {
  composeBuildConfigOf,
  dockerImageBuildFiles,
  dockerImageWarnings,
  isDockerBuildFileReplaceable,
} from '../run/image.ts';
import { loopback } from '../up/options.ts';
import { displayPath } from '../workspace.ts';
import { declaresPostgres } from './db-engines.ts';
import { collectDatabaseReports } from './db-reports.ts';
import { withPlaceholderPorts } from './db-settings.ts';

const label = '[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?';
const dnsName = `${label}(\\.${label})*`;
const cidr = '[\\da-f.:]+/\\d{1,3}';
const whole = (pattern: string): RegExp => new RegExp(`^(${pattern})$`);

const rules = {
  name: [/^[a-z]([a-z0-9-]{0,61}[a-z0-9])?$/, 'up to 63 small letters, digits and dashes'],
  image: [/^[a-z0-9][\w./:-]*(@sha256:[0-9a-f]{64})?$/, 'like registry.example.com/shop:1.0'],
  tls: [/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/, 'the name of a Secret'],
  issuer: [whole(dnsName), 'the name of an Issuer'],
  prometheus: [whole(label), 'the name of a namespace'],
  ingress: [whole(dnsName), 'the name of an IngressClass'],
  route: [whole(`${label}/${dnsName}`), "a Gateway's namespace and name, like infra/public"],
  host: [whole(`(\\*\\.)?${dnsName}`), 'like shop.example.com'],
  proxies: [whole(`${label}|${cidr}(,${cidr})*`), 'a namespace, or CIDRs like 10.0.0.0/24,10.0.1.0/24'],
} as const;

const forKubernetes = [
  'tls',
  'out',
  'issuer',
  'prometheus',
  'ingress',
  'route',
  'host',
  'proxies',
] as const;

/** The command `holdfast render compose|kubernetes [system...]`. */
export const runRenderCommand: CliCommandHandler = async (invocation) => {
  const { args, options, folder, out, err } = invocation;
  const [target, ...systems] = args;
  const problem = usageProblem(invocation);
  if (problem !== undefined) throw new UsageError(problem);

  const project = await requireProject(invocation, systems);
  const home = dirname(project.configFile);
  try {
    const manifest = readPackageManifest(home);
    const name = options.name ?? labelOf(manifest.name ?? basename(home));
    const image = options.image ?? `localhost/${name}:dev`;
    const deployment = planDeployment(project.topology, name, await onSqlite(project, invocation));

    const { tls: tlsSecret, issuer, prometheus: prometheusNamespace } = options;
    const settings = { image, tlsSecret, issuer, prometheusNamespace, ingress: ingressOf(options) };
    const manifests = target === 'compose' ? undefined : renderKubernetes(deployment, settings);
    const place = manifests === undefined ? home : resolve(folder, options.out ?? join(home, 'kubernetes'));

    if (manifests !== undefined && tlsSecret === undefined) refuseToDropTls(place, manifests.files);

    const added = addMissing(home, target === 'compose');
    const build = composeBuildConfigOf(home);
    write(place, manifests?.files ?? new Map([['compose.yaml', renderCompose(deployment, image, build)]]));

    if (added.length > 0) out.line(`Added ${added.join(', ')}.`);
    err.lines(dockerImageWarnings(home, project.topology));
    if (manifests === undefined) out.line('Wrote compose.yaml. Start it with: docker compose up --build');
    else {
      out.line(`Wrote ${manifests.files.size} files for the image ${image}.`);
      if (build !== '.')
        out.exact(`Build it with: docker build -t ${image} -f Dockerfile ${build.context}`);
      out.line(
        `They need the Secret ${name} in the namespace ${name}, with: ${manifests.secretKeys.join(', ')}.`,
      );
      const { tlsSecrets } = manifests;
      if (tlsSecrets.length > 0) out.line(`They need certificates in: ${tlsSecrets.join(', ')}.`);
      out.exact(`Apply them with: kubectl apply -k ${displayPath(place, folder) || '.'}`);
    }
  } catch (error) {
    throw commandError(describeError(error));
  }
};

function usageProblem({ args: [target], options }: CommandInvocation): string | undefined {
  if (target !== 'compose' && target !== 'kubernetes') {
    return `"${target}" cannot be rendered: use compose or kubernetes.`;
  }
  const misplaced = forKubernetes.find((option) => options[option] !== undefined);
  if (target === 'compose' && misplaced) return `--${misplaced} is for kubernetes only.`;
  for (const [option, [pattern, rule]] of Object.entries(rules)) {
    const value = options[option as keyof typeof rules];
    if (value !== undefined && !pattern.test(value)) return `--${option} must be ${rule}, not "${value}".`;
  }
  return ingressProblem(options);
}

function ingressProblem({
  ingress,
  route,
  host,
  proxies,
}: CommandInvocation['options']): string | undefined {
  if (ingress && route) return 'Use --ingress or --route, not both.';
  if (!ingress && !route) return (host ?? proxies) && '--host and --proxies need --ingress or --route.';
  if (proxies === undefined) {
    const why = 'or all clients would share one rate limit';
    return `Add --proxies with the namespace of the proxy's pods, or the CIDRs of a load balancer, ${why}.`;
  }
  const invalid = proxies.split(',').find((each) => {
    const [address = '', bits] = each.split('/');
    const version = isIP(address);
    return bits !== undefined && (version === 0 || Number(bits) > (version === 4 ? 32 : 128));
  });
  return invalid && `--proxies has "${invalid}", which is not a CIDR like 10.0.0.0/24.`;
}

function ingressOf({
  ingress,
  route = '',
  host,
  proxies,
}: CommandInvocation['options']): Ingress | undefined {
  if (proxies === undefined) return undefined;
  const [namespace = '', name = ''] = route.split('/');
  return {
    through: ingress === undefined ? { namespace, name } : { className: ingress },
    host,
    proxies: proxies.includes('/') ? { cidrs: proxies.split(',') } : { namespace: proxies },
  };
}

/**
 * Returns the services that would use SQLite. Only a service's own code knows whether it has a database, so
 * each candidate is queried.
 */
async function onSqlite(
  project: LoadedProject,
  { environment, err }: CommandInvocation,
): Promise<string[]> {
  const { topology, dataFolder } = project;
  const doubtful = processesThatMayUseSqlite(topology).map(({ instance }) => instance);
  const specs = fillPlaceholders(withPlaceholderPorts(topology.processes), { host: loopback, dataFolder });
  const candidates = specs.filter(({ instance }) => doubtful.includes(instance));

  const services: string[] = [];
  const withoutUrl: string[] = [];
  for (const [spec, report] of await collectDatabaseReports(candidates, 'declared', project, environment)) {
    if (declaresPostgres(report)) withoutUrl.push(spec.service);
    else if (report.kind === 'declared') services.push(spec.service);
    if (report.kind === 'failed')
      err.line(`Cannot determine whether ${spec.service} uses SQLite, so check that: ${report.error}`);
  }
  if (withoutUrl.length === 0) return services;

  throw commandError(
    `${withoutUrl.join(', ')}: engine: 'postgresql' needs a DATABASE_URL, and the config gives none. ` +
      "Add env: { DATABASE_URL: '{postgres}' } to the service in the config.",
  );
}

function refuseToDropTls(place: string, files: ReadonlyMap<string, string>): void {
  const hasTls = (file: string): boolean =>
    existsSync(file) && readFileSync(file, 'utf8').includes('HOLDFAST_TLS_CERT');
  if (![...files.keys()].some((name) => hasTls(join(place, name)))) return;

  throw commandError(
    `The files in ${place} have TLS, and the new ones would have none. Pass --tls as before. ` +
      'To turn TLS off, delete those files first.',
  );
}

/** Writes nothing if that would replace a file that was written by hand. */
function write(place: string, files: ReadonlyMap<string, string>): void {
  for (const file of [...files.keys()].map((name) => join(place, name))) {
    if (existsSync(file) && !readFileSync(file, 'utf8').startsWith('# Written by `holdfast render'))
      throw commandError(`${file} was not written by holdfast: move it away first.`);
  }
  mkdirSync(place, { recursive: true });
  for (const [name, text] of files) writeFileSync(join(place, name), text);
}

/** Writes the image's files, except those that the user may have edited. */
function addMissing(home: string, isCompose: boolean): string[] {
  const missing = [...dockerImageBuildFiles(home)].filter(([name]) =>
    isDockerBuildFileReplaceable(home, name),
  );
  for (const [name, text] of missing) writeFileSync(join(home, name), text);
  const added = missing.map(([name]) => name);

  const elk = 'deploy/elk';
  if (!isCompose || existsSync(join(home, elk))) return added;
  cpSync(join(holdfastPackageFolder, elk), join(home, elk), { recursive: true });
  return [...added, elk];
}

function labelOf(name: string): string {
  const plain = name.toLowerCase().replace(/[^a-z0-9]+/g, '-');
  return /[a-z]([a-z0-9-]{0,61}[a-z0-9])?/.exec(plain)?.[0] ?? 'app';
}
