import { builtInBugs } from '../../foundation/host/index.ts';
import type { BuiltinCommand } from './builtin.ts';

const developing = 'Develop:';
const running = 'Run a topology:';
const deploying = 'Deploy it:';

/** The commands that create, run and deploy a project. */
export const projectCommands: readonly BuiltinCommand[] = [
  {
    name: 'init',
    args: '[folder]',
    summary: 'write a new project; existing files are never changed',
    group: developing,
    yieldsToSystem: true,
    options: [['--example <name>', 'start from an example: echo, kvs, toystore or barbershop']],
    examples: [
      ['npx holdfast init', 'a shop of three services, a config, a test and a drill, in this folder'],
      ['npx holdfast init shop --example toystore', 'the toy store as source, in the folder shop'],
    ],
    load: async () => (await import('../commands/init.ts')).runInitCommand,
  },
  {
    name: 'node',
    args: '[argument...]',
    summary: 'run a script or tests on the Node that Holdfast uses',
    group: developing,
    yieldsToSystem: true,
    passThrough: true,
    examples: [['npx holdfast node --test', "the project's tests, also on a machine with Node 20"]],
    load: async () => (await import('../commands/node.ts')).runNodeCommand,
  },
  {
    name: 'openapi',
    args: '[service...]',
    summary: 'print the contracts in the config as OpenAPI 3.1',
    group: developing,
    yieldsToSystem: true,
    options: [['--internal', 'also the operations that need the cluster key']],
    examples: [['npx holdfast openapi > openapi.json', 'every public operation, as the gateway serves it']],
    load: async () => (await import('../commands/openapi.ts')).runOpenApiCommand,
  },
  {
    name: 'certs',
    args: '[name...]',
    summary: 'create a private CA, and issue or renew certificates for mutual TLS',
    group: running,
    yieldsToSystem: true,
    options: [
      ['--out <folder>', 'where the CA and the certificates are (tls in the data folder)'],
      ['--hosts <names>', 'DNS names and IP addresses, with commas between, for clients that check them'],
      ['--days <count>', 'how long the certificates are valid (90)'],
    ],
    examples: [
      ['npx holdfast certs', 'one certificate, called cluster; run it again to renew it'],
      ['npx holdfast certs orders operator', 'for service identity: a service, and the CLI and console'],
      ['npx holdfast certs gateway --hosts shop.test', 'one for the gateway to terminate TLS with'],
    ],
    load: async () => (await import('../commands/certs.ts')).runCertsCommand,
  },
  {
    name: 'up',
    args: '[system...]',
    summary: 'start what the config describes and keep it running, until Ctrl-C',
    group: running,
    options: [
      ['--watch', 'restart the processes that a changed file affects, one instance at a time'],
      ['--inspect <service>', 'open a service to a debugger; a breakpoint trips no timeout'],
      ['--verbose', 'also show the routine log lines of the start and the stop'],
      ['--quiet', 'show only progress, warnings and errors, unless --verbose is given too'],
      ['--show-logs <services>', 'with --quiet, show every log line of these, with commas between'],
      [
        '--engines',
        'also run PostgreSQL with two replicas and a Redis Cluster, for services that use them',
      ],
      ['--lab', "accept the four systems' specified requests without a key or token, on loopback only"],
      ['--no-demo', 'do not add demo data to fresh systems'],
      ['--break <how>', `inject a bug, to see drills fail: ${builtInBugs.join(', ')}, or a system's own`],
    ],
    examples: [
      ['npx holdfast up', 'everything'],
      ['npx holdfast up echo', 'the system echo alone, with the registry and the gateway'],
      ['npx holdfast up --data /tmp/second', 'with its own data, beside another one on other ports'],
    ],
    load: async () => (await import('../commands/up.ts')).runUpCommand,
  },
  {
    name: 'down',
    summary: 'stop all of it, from any terminal',
    group: running,
    examples: [['npx holdfast down', 'drains the gateway first and the registry last']],
    load: async () => (await import('../commands/down.ts')).runDownCommand,
  },
  {
    name: 'backup',
    args: '<file>',
    summary: 'write one moment of all data to an archive',
    group: running,
    yieldsToSystem: true,
    options: [
      ['--compose', 'of the Compose stack, not of up'],
      ['--yes', 'replace the file if it exists'],
    ],
    examples: [
      ['npx holdfast backup ../shop.tgz', 'the data of up, whether it runs or not'],
      ['npx holdfast restore ../shop.tgz', 'verify the archive, then replace all data with it'],
    ],
    load: async () => (await import('../commands/backup.ts')).runBackupCommand,
  },
  {
    name: 'serve',
    args: '[service...]',
    summary: 'run all services and routes in one process, behind PORT',
    group: deploying,
    yieldsToSystem: true,
    examples: [
      ['npx holdfast serve', 'on SQLite, or on the PostgreSQL at DATABASE_URL'],
      ['npx holdfast serve barbershop', 'one of the systems of the config'],
      ['npx holdfast serve payments', 'a service that the config lists under serve.separate'],
    ],
    load: async () => (await import('../commands/serve.ts')).runServeCommand,
  },
  {
    name: 'render',
    args: '<target> [system...]',
    summary: 'write files for Docker Compose or Kubernetes',
    group: deploying,
    yieldsToSystem: true,
    options: [
      ['--name <name>', "of the Compose project or the namespace (the package's name)"],
      ['--image <image>', "the project's image (localhost/<name>:dev)"],
      [
        '--tls <secret>',
        'kubernetes: mutual TLS from this Secret; with serviceIdentity, <secret>-<service>',
      ],
      ['--issuer <name>', 'kubernetes: Certificates for those Secrets, from this cert-manager Issuer'],
      ['--prometheus <namespace>', 'kubernetes: a PodMonitor, and access for the Prometheus there'],
      ['--ingress <class>', 'kubernetes: an Ingress of this class'],
      ['--route <namespace/name>', 'kubernetes: an HTTPRoute on this Gateway'],
      ['--host <name>', 'kubernetes: the host of the Ingress or HTTPRoute (any)'],
      ['--proxies <where>', "kubernetes: the namespace of the ingress's pods, or a load balancer's CIDRs"],
      ['--out <folder>', 'kubernetes: where to write (kubernetes, beside the config)'],
    ],
    examples: [
      ['npx holdfast render compose', 'then: docker compose up --build'],
      ['npx holdfast render kubernetes --image example.com/shop:1', 'then: kubectl apply -k kubernetes'],
    ],
    load: async () => (await import('../commands/render.ts')).runRenderCommand,
  },
  {
    name: 'run',
    args: '[service]',
    summary: 'run one service or platform server, as a container does',
    group: deploying,
    yieldsToSystem: true,
    options: [['--warm', 'in an image build: start each service once, to fill the compile cache']],
    examples: [['npx holdfast run gateway', 'in the foreground, with the routes of the config']],
    load: async () => (await import('../commands/run.ts')).runServiceCommand,
  },
  {
    name: 'secrets',
    args: '[rotate]',
    summary: 'under Compose: create the secrets, or replace the cluster key',
    group: deploying,
    yieldsToSystem: true,
    examples: [['docker compose run --rm secrets holdfast secrets rotate', 'with no restart']],
    load: async () => (await import('../commands/secrets.ts')).runSecretsCommand,
  },
];
