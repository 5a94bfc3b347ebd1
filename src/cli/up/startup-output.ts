import { frontPageUrlOf } from '../../operations/control/index.ts';
import type { ProcessSpec } from '../../operations/topology/index.ts';
import { formatProcessTable } from '../terminal/process-table.ts';
import { plural } from '../terminal/text.ts';
import { describeReadyProcesses, formatDuration } from './core/describe.ts';
import { suggestedCommands } from './core/proposals.ts';
import type { DevelopmentMode } from './development.ts';
import type { ProcessFleet } from './driver/fleet.ts';
import { labWarning } from './lab.ts';
import type { UpCommandOptions } from './options.ts';

interface StartupOutputDependencies {
  readonly fleet: ProcessFleet;
  readonly development: DevelopmentMode;
  /** Logs a line of `up` itself. */
  readonly say: (text: string) => void;
  /** Returns the console's URL, or null if the run has no console. */
  readonly consoleAddress: () => string | null;
  /**
   * Is called once, when all are ready. Resolves to the demos' logins, or to undefined if `up` is stopping.
   */
  readonly loadDemos: () => Promise<readonly string[] | undefined>;
}

const isPage = (suggestion: string): boolean => suggestion.startsWith('http://');
const firstCommandOf = (suggestions: readonly string[]): string[] =>
  suggestions.filter((suggestion) => !isPage(suggestion)).slice(0, 1);

/**
 * What `holdfast up` prints about its start: the status table, suggested commands and next steps. With
 * `--quiet`, a line for each system takes the place of the table, unless a process is not ready.
 */
export class StartupOutput {
  readonly #options: UpCommandOptions;
  readonly #dependencies: StartupOutputDependencies;
  #isTableShown = false;
  #isComplete = false;
  /**
   * True if some processes were not ready when the status table was printed, so the suggested commands are
   * still to be shown.
   */
  #areSuggestionsDue = false;

  constructor(options: UpCommandOptions, dependencies: StartupOutputDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  /** Whether the status table has been printed. After that, every change is logged. */
  get isTableShown(): boolean {
    return this.#isTableShown;
  }

  /** Whether the closing block has been printed, which waits for the demo data. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  showBeginning(): void {
    const { fleet, say } = this.#dependencies;
    const instances = fleet.members.map(({ spec }) => spec.instance);
    const subject = this.#options.quiet
      ? plural(instances.length, 'process', 'processes')
      : instances.join(', ');
    say(`Starting ${subject}.`);
  }

  /** With `--quiet`, names the system of a process that has become ready, if that was its last one. */
  showProgress({ service }: ProcessSpec): void {
    const { quiet, topology } = this.#options;
    const system = topology.systems.find(({ services }) => services.includes(service));
    if (!quiet || system === undefined) return;

    const { fleet, say } = this.#dependencies;
    const rows = fleet.rows().filter((row) => system.services.includes(row.service));
    if (rows.every(({ state }) => state === 'ready'))
      say(`${system.name} is ready: ${plural(rows.length, 'process', 'processes')}.`);
  }

  /** Prints the status table once. Instances that become ready later are logged. */
  showTable(): void {
    this.#isTableShown = true;
    const { out, quiet } = this.#options;
    const rows = this.#dependencies.fleet.rows();
    const missing = rows.filter(({ state }) => state !== 'ready').map(({ instance }) => instance);
    if (!quiet || missing.length > 0) {
      out.line();
      out.lines(formatProcessTable(out, rows, { detailed: false, wallMs: Date.now(), indent: '  ' }));
    }

    this.#areSuggestionsDue = missing.length > 0;
    if (this.#areSuggestionsDue) {
      out.lines([
        '',
        `${describeReadyProcesses(rows, performance.now())}. See: npx holdfast logs ${missing.join(' ')}`,
      ]);
      this.#showClosingBlock([]);
    } else this.#showSuggestions();
  }

  /**
   * Prints the suggested commands if they were omitted when the status table was printed, and all processes
   * are ready now.
   */
  showSuggestionsIfDue(): void {
    const { fleet } = this.#dependencies;
    if (this.#areSuggestionsDue && fleet.rows().every(({ state }) => state === 'ready'))
      this.#showSuggestions();
  }

  #showSuggestions(): void {
    this.#areSuggestionsDue = false;
    const { out } = this.#options;
    const { fleet, loadDemos } = this.#dependencies;
    out.line();
    out.line(`All ${fleet.members.length} are ready after ${formatDuration(performance.now())}. Try:`);

    const suggestions = this.#suggestions();
    // A front page leads to the other pages, so the closing block then has only its address.
    const pages = this.#frontPage() ? [] : suggestions.filter(isPage);
    const commands = suggestions.filter((line) => !pages.includes(line));
    for (const line of commands.length > 0 ? commands : ['npx holdfast ps']) out.exact(`  ${line}`);

    // The block comes last, because the requests that load the demos would scroll it away.
    void loadDemos().then((logins) => {
      if (logins !== undefined) this.#showClosingBlock([...pages.map((page) => `Open ${page}`), ...logins]);
    });
  }

  #showClosingBlock(lines: readonly string[]): void {
    const { out } = this.#options;
    const { development, consoleAddress } = this.#dependencies;
    const address = consoleAddress();
    this.#isComplete = true;
    out.line();
    if (this.#options.lab) out.line(labWarning);
    out.lines(lines);
    if (address !== null) {
      const frontPage = this.#frontPage();
      out.line(`See it all: ${frontPage === undefined ? address : frontPage + new URL(address).search}`);
    }
    if (development.inspection) out.line(development.inspection.text);
    const commands = this.#options.quiet ? 'npx holdfast logs -f' : 'npx holdfast ps, npx holdfast --help';
    out.line(`Ctrl-C stops everything. From a second terminal: ${commands}`);
    out.line();
  }

  #frontPage(): string | undefined {
    return frontPageUrlOf({ ...this.#options.topology, processes: this.#dependencies.development.specs });
  }

  /**
   * Returns the commands that the systems suggest. If there are none, returns a `curl` command for a gateway
   * route, or else `holdfast ps`.
   */
  #suggestions(): string[] {
    const { systems, gateway } = this.#options.topology;
    const { specs } = this.#dependencies.development;
    const isBrief = this.#options.quiet && this.#frontPage() !== undefined;
    const written = systems.flatMap((system) => (isBrief ? firstCommandOf(system.try) : system.try));
    const proposed = suggestedCommands(written, specs);
    if (proposed.length > 0) return proposed;
    const prefixes = gateway.routes.flatMap(({ prefix }) => prefix ?? []);
    const route = prefixes.slice(0, 1).map((prefix) => `curl {gateway}${prefix}/health`);
    return [...suggestedCommands(route, specs), 'npx holdfast ps'].slice(0, 1);
  }
}
