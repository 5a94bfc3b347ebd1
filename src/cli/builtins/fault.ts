import type { ProcessAction } from '../../operations/control/index.ts';
import type { BuiltinCommand } from './builtin.ts';

const testing = 'Put it to the test:';
const acting = 'Act on services or instances (echo-a is all of its instances, echo-a-1 is one):';

const action = (
  name: ProcessAction,
  summary: string,
  examples: BuiltinCommand['examples'],
): BuiltinCommand => ({
  name,
  args: '<name...>',
  summary,
  group: acting,
  examples,
  load: async () => (await import('../commands/act.ts')).runProcessAction.bind(undefined, name),
});

/** The commands that inject faults and act on instances. */
export const faultCommands: readonly BuiltinCommand[] = [
  {
    name: 'simulate',
    args: '[scenario]',
    summary: 'find bugs on virtual time, with crashes, stalls and races',
    group: testing,
    yieldsToSystem: true,
    options: [
      ['--from <old>', 'roll this release out over a git revision or a folder'],
      ['--program <file>', 'simulate this Node program, without a config'],
      ['--requests <file>', "take the program's calls from this HAR recording"],
      ['--openapi <file>', 'generate its calls from this OpenAPI document'],
      ['--migrate <command>', 'create its tables with this command'],
      ['--schema <file>', 'create its tables from this SQL file'],
      ['--seeds <count>', 'how many random seeds; 100 by default, 5 for a program; 0 only explores'],
      ['--seed <number>', 'the first seed; without --seeds, the only one'],
      ['--postgres [url]', 'run the statements on this PostgreSQL server, or that of DATABASE_URL'],
      ['--generated', 'generate calls from the contracts, even if there is a scenario'],
      ['--explore', 'with an invariant: first crash and stall the scenario at each point'],
      ['--no-explore', 'run only the random seeds'],
      ['--replay <finding>', 'explore until the finding with this id'],
      ['--only <operation>', 'disturb only this operation, such as "POST /orders"'],
      ['--accept <file>', 'do not fail for the findings in this JSON file'],
      ['--update', "with --accept: add today's findings to the file"],
      ['--strict', 'fail if something could not be tested; use it in CI'],
      ['--budget <seconds>', 'begin no further trial or seed after this time'],
      ['--junit <file>', 'also write the results as JUnit XML'],
      ['--break <bug>', "turn on one of a system's deliberate bugs"],
      ['--workers <count>', 'processes; up to one for each core by default'],
      ['--json', 'for programs: the summary and the findings'],
    ],
    examples: [
      ['npx holdfast simulate', "the config's scenario, or calls generated from its contracts"],
      ['npx holdfast simulate refunds.ts --seeds 1000', 'the scenario in this file'],
      ['npx holdfast simulate --seed 17', 'replay a failure'],
    ],
    load: async () => (await import('../commands/simulate.ts')).runSimulateCommand,
  },
  {
    name: 'diff',
    args: '<old>',
    summary: 'list what this release breaks since a git revision or a folder',
    group: testing,
    yieldsToSystem: true,
    options: [
      ['--accept <ids>', 'the changes that are intended, with commas between'],
      ['--json', 'for programs: the changes'],
    ],
    examples: [
      ['npx holdfast diff origin/main', 'the working tree against a git revision'],
      ['npx holdfast diff ../shop-1.4', 'against a folder with the older project'],
      ['npx holdfast diff v1.4 --accept column:orders.orders.note', 'the old release no longer uses it'],
    ],
    load: async () => (await import('../commands/diff.ts')).runDiffCommand,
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
    load: async () => (await import('../commands/drill.ts')).runDrillCommand,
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
      ['--without-postgresql', 'a backup: only its files, and no database at DATABASE_URL'],
    ],
    load: async () => (await import('../commands/restore.ts')).runRestoreCommand,
  },
];
