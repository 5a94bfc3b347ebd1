import { builtInBugs } from '../foundation/host/index.ts';
import type { Action } from '../operations/control/index.ts';
import type { RunCommand } from './invocation.ts';

/** A built-in command. Each is loaded on demand, so that help loads none. */
export interface Builtin {
  readonly name: string;
  /** Arguments in commander's notation. */
  readonly args?: string;
  readonly summary: string;
  readonly group: string;
  readonly options?: readonly (readonly [flags: string, summary: string])[];
  /** Set for every command that is not in `reservedSystems`: a system of its name takes precedence. */
  readonly yieldsToSystem?: boolean;
  /** Unknown options are arguments, to be passed on to another program. */
  readonly passThrough?: boolean;
  /** Examples that are shown below the command's help. */
  readonly examples: readonly (readonly [command: string, meaning: string])[];
  readonly load: () => Promise<RunCommand>;
}

const developing = 'Develop:';
const running = 'Run a topology:';
const deploying = 'Deploy it:';
const looking = 'Look at it:';
const testing = 'Put it to the test:';
const acting = 'Act on services or instances (echo-a is all of its instances, echo-a-1 is one):';

const action = (name: Action, summary: string, examples: Builtin['examples']): Builtin => ({
  name,
  args: '<name...>',
  summary,
  group: acting,
  examples,
  load: async () => (await import('./commands/act.ts')).actCommand(name),
});

export const builtins: readonly Builtin[] = [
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
    load: async () => (await import('./commands/init.ts')).run,
  },
  {
    name: 'node',
    args: '[argument...]',
    summary: 'run a script or tests on the Node that Holdfast uses',
    group: developing,
    yieldsToSystem: true,
    passThrough: true,
    examples: [['npx holdfast node --test', "the project's tests, also on a machine with Node 20"]],
    load: async () => (await import('./commands/node.ts')).run,
  },
  {
    name: 'openapi',
    args: '[service...]',
    summary: 'print the contracts in the config as OpenAPI 3.1',
    group: developing,
    yieldsToSystem: true,
    options: [['--internal', 'also the operations that need the cluster key']],
    examples: [['npx holdfast openapi > openapi.json', 'every public operation, as the gateway serves it']],
    load: async () => (await import('./commands/openapi.ts')).run,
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
    load: async () => (await import('./commands/certs.ts')).run,
  },
  {
    name: 'up',
    args: '[system...]',
    summary: 'start what the config describes and keep it running, until Ctrl-C',
    group: running,
    options: [
      ['--watch', 'restart the services that a changed file affects, one instance at a time'],
      ['--inspect <service>', 'open a service to a debugger; a breakpoint trips no timeout'],
      ['--verbose', 'also show the routine log lines of the start'],
      [
        '--engines',
        'also run PostgreSQL with two replicas and a Redis Cluster, for services that use them',
      ],
      ['--no-demo', 'do not add demo data to fresh systems'],
      ['--break <how>', `inject a bug, to see drills fail: ${builtInBugs.join(', ')}, or a system's own`],
    ],
    examples: [
      ['npx holdfast up', 'everything'],
      ['npx holdfast up echo', 'the system echo alone, with the registry and the gateway'],
      ['npx holdfast up --data /tmp/second', 'with its own data, beside another one on other ports'],
    ],
    load: async () => (await import('./commands/up.ts')).run,
  },
  {
    name: 'down',
    summary: 'stop all of it, from any terminal',
    group: running,
    examples: [['npx holdfast down', 'drains the gateway first and the registry last']],
    load: async () => (await import('./commands/down.ts')).run,
  },
  {
    name: 'backup',
    args: '<file>',
    summary: 'write all data to one archive; services stop while it is copied',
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
    load: async () => (await import('./commands/backup.ts')).run,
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
    load: async () => (await import('./commands/render.ts')).run,
  },
  {
    name: 'run',
    args: '[service]',
    summary: 'run one service or platform server, as a container does',
    group: deploying,
    yieldsToSystem: true,
    options: [['--warm', 'in an image build: start each service once, to fill the compile cache']],
    examples: [['npx holdfast run gateway', 'in the foreground, with the routes of the config']],
    load: async () => (await import('./commands/run.ts')).run,
  },
  {
    name: 'secrets',
    args: '[rotate]',
    summary: 'in the Compose container of that name: create the secrets, or replace the cluster key',
    group: deploying,
    yieldsToSystem: true,
    examples: [['docker compose run --rm secrets holdfast secrets rotate', 'with no restart']],
    load: async () => (await import('./commands/secrets.ts')).run,
  },
  {
    name: 'ps',
    summary: 'list the processes with their ports and state',
    group: looking,
    options: [['--json', 'for programs: service, instance, pid, port, state, restarts, since, problem']],
    examples: [
      ['npx holdfast ps', 'a table'],
      ['npx holdfast ps --json', 'the same as a JSON list'],
    ],
    load: async () => (await import('./commands/ps.ts')).run,
  },
  {
    name: 'logs',
    args: '[name...]',
    summary: 'print the logs in time order',
    group: looking,
    options: [
      ['-f, --follow', 'keep printing new lines'],
      ['-n, --lines <count>', 'how many lines to begin with (100)'],
    ],
    examples: [
      ['npx holdfast logs -f', 'all processes, live'],
      ['npx holdfast logs echo-a -n 20', 'the last 20 lines of all instances of echo-a'],
      ['npx holdfast logs holdfast', 'the log of up itself: crashes, restarts, stops'],
    ],
    load: async () => (await import('./commands/logs.ts')).run,
  },
  {
    name: 'console',
    summary: 'print the URL of the web console',
    group: looking,
    examples: [['npx holdfast console', 'open it in a browser']],
    load: async () => (await import('./commands/console.ts')).run,
  },
  {
    name: 'calls',
    args: '[explain] [service]',
    summary: 'show how callers balance over the instances of a service',
    group: looking,
    options: [['--json', 'for programs: the state of each caller']],
    examples: [
      [
        'npx holdfast calls explain echo-a',
        'every process that calls echo-a, with its view of each instance',
      ],
    ],
    load: async () => (await import('./commands/calls.ts')).run,
  },
  {
    name: 'gateway',
    args: '<what> [url|file]',
    summary: 'explain where a request goes, validate routes, or print their schema',
    group: looking,
    options: [
      ['--method <method>', 'of the request to explain (GET)'],
      ['--file <file>', "explain by this config file, not by the topology's routes"],
    ],
    examples: [
      ['npx holdfast gateway explain /echo-a/echo', 'which route, which service, which instances, and why'],
      ['npx holdfast gateway validate', 'the routes of the topology'],
      [
        'npx holdfast gateway validate gateway.json',
        "the gateway's own config file, with the line of a mistake",
      ],
      ['npx holdfast gateway schema', 'JSON Schema of such a file, for editors'],
    ],
    load: async () => (await import('./commands/gateway.ts')).run,
  },
  {
    name: 'db',
    args: '<what> [service...]',
    summary: "show the databases' status, migrate them, or write table types",
    group: looking,
    yieldsToSystem: true,
    options: [
      ['--json', 'for programs: service, system, version, latest, servers'],
      ['--check', 'with types: write nothing, and fail if a file is stale'],
    ],
    examples: [
      ['npx holdfast db status', 'pending migrations, and the role and lag of each server'],
      ['npx holdfast db migrate authen', 'apply its migrations now, instead of at its next start'],
      ['npx holdfast db types', 'write the table types beside each service, from its migrations'],
    ],
    load: async () => (await import('./commands/db.ts')).run,
  },
  {
    name: 'events',
    args: '<what> [name...]',
    summary: 'show lag and dead letters (ls), or retry, skip or forget',
    group: looking,
    yieldsToSystem: true,
    options: [['--json', 'ls for programs, with the payloads of dead letters']],
    examples: [
      ['npx holdfast events ls', 'every producer, consumer and dead letter'],
      ['npx holdfast events retry mail 7', 'deliver dead letter 7 again; "all" takes up to 500'],
      ['npx holdfast events skip mail 7', 'discard it, and go on with the later events of its key'],
      ['npx holdfast events forget orders mail/receipts', 'stop keeping events for a removed consumer'],
    ],
    load: async () => (await import('./commands/events.ts')).run,
  },
  {
    name: 'jobs',
    args: '<what> [name...]',
    summary: 'list jobs and schedules (ls), or show, retry, cancel or run one',
    group: looking,
    yieldsToSystem: true,
    options: [['--json', 'for programs']],
    examples: [
      [
        'npx holdfast jobs ls',
        'every queue, schedule and dead letter; "ls mail send" lists the jobs of one',
      ],
      ['npx holdfast jobs show mail <id>', 'a job with its payload, last error and trace'],
      [
        'npx holdfast jobs retry mail <id>',
        'run a dead letter or a delayed job now; "all" takes dead letters',
      ],
      ['npx holdfast jobs cancel mail <id>', 'discard a job; "all" takes dead letters'],
      ['npx holdfast jobs run mail nightly', 'run a schedule now, or a job with a payload in JSON'],
    ],
    load: async () => (await import('./commands/jobs.ts')).run,
  },
  {
    name: 'transactions',
    args: '<what> [id...]',
    summary: 'list sagas, commits (ls) and locks, or act on one',
    group: looking,
    yieldsToSystem: true,
    options: [
      ['--json', 'for programs'],
      ['--reason <text>', 'recorded with skip, abort and release'],
      ['--skip-handler', 'release locks without running the commit or abort handler'],
    ],
    examples: [
      ['npx holdfast transactions ls', 'the newest 50, stuck ones first; "ls waiting" for one state'],
      ['npx holdfast transactions show <id>', 'each step with its attempts and last error'],
      ['npx holdfast transactions retry <id>', 'make the next attempt at a failing step now'],
      ['npx holdfast transactions cancel <id>', 'compensate it, unless its pivot has begun'],
      [
        'npx holdfast transactions skip <id> <step> --reason ...',
        'give up a failing compensation or late step',
      ],
      [
        'npx holdfast transactions abort <id> <step> --reason ...',
        'compensate it: its failing pivot had no effect',
      ],
      ['npx holdfast transactions locks', 'the transactions that hold key locks'],
      [
        'npx holdfast transactions release <id> abort --reason ...',
        'end orphaned locks, with abort or commit',
      ],
    ],
    load: async () => (await import('./commands/transactions.ts')).run,
  },
  {
    name: 'simulate',
    args: '[scenario]',
    summary: 'run a scenario on virtual time, with faults chosen by seeds',
    group: testing,
    yieldsToSystem: true,
    options: [
      ['--seeds <count>', 'how many seeds; 100 by default'],
      ['--seed <number>', 'the first seed; without --seeds, the only one'],
      ['--postgres [url]', 'run the statements on this PostgreSQL server, or that of DATABASE_URL'],
      ['--generated', 'generate calls from the contracts, even if there is a scenario'],
      ['--break <bug>', "turn on one of a system's deliberate bugs"],
      ['--workers <count>', 'processes; one for each core by default'],
      ['--json', 'for programs: the summary'],
    ],
    examples: [
      ['npx holdfast simulate', "the config's scenario, or calls generated from its contracts"],
      ['npx holdfast simulate refunds.ts --seeds 1000', 'the scenario in this file'],
      ['npx holdfast simulate --seed 17', 'replay a failure'],
    ],
    load: async () => (await import('./commands/simulate.ts')).run,
  },
  {
    name: 'drill',
    args: '[drill] [system]',
    summary: 'inject faults under load, and check what was lost',
    group: testing,
    options: [
      ['--cut <names>', 'partition: what is cut off from the rest of its system, with commas between'],
      ['--scenario <file>', "run this scenario in place of the config's clients"],
      ['--compose', 'on the running Compose stack, not under up'],
      ['--json', 'for programs: what happens, one JSON object a line'],
    ],
    examples: [
      ['npx holdfast drill', 'which drills there are, and for which systems'],
      ['npx holdfast drill kill toystore', 'one of them'],
      ['npx holdfast drill all', 'all of them, on every system that runs'],
      ['npx holdfast drill stop', 'ends the one that runs, from any terminal, and heals everything'],
    ],
    load: async () => (await import('./commands/drill.ts')).run,
  },
  action('stop', 'drain and stop (SIGTERM)', [['npx holdfast stop echo-a-1', 'one instance']]),
  action('start', 'start what was stopped', [
    ['npx holdfast start echo-a-1', 'and wait until it is ready'],
  ]),
  action('restart', 'stop and start, one after the other', [
    ['npx holdfast restart echo-a', 'all instances of echo-a, while the others serve'],
  ]),
  action('kill', 'kill -9; it is started again', [
    ['npx holdfast kill echo-a-1', 'the next call goes to another instance, or waits for this one'],
  ]),
  action('pause', 'freeze it, with its connections open (SIGSTOP)', [
    ['npx holdfast pause echo-a', 'callers run into their deadlines'],
  ]),
  action('resume', 'continue a paused one (SIGCONT)', [
    ['npx holdfast resume echo-a', 'after holdfast pause echo-a'],
  ]),
  action('eject', 'take it out of load balancing; it keeps running', [
    ['npx holdfast eject echo-a-1', 'the other instances of echo-a get its calls'],
  ]),
  {
    ...action('restore', 'put an ejected one back; with a file, restore a backup', [
      ['npx holdfast restore echo-a-1', 'after holdfast eject echo-a-1; a restart does it too'],
      ['npx holdfast restore ../shop.tgz', 'an archive of holdfast backup; its path has a dot or a slash'],
    ]),
    options: [
      ['--compose', 'a backup: into the Compose stack, not the data folder of up'],
      ['--yes', 'a backup: replace existing data without asking'],
      ['--name <project>', 'a backup: accept one of this other project'],
    ],
    load: async () => (await import('./commands/restore.ts')).run,
  },
];
