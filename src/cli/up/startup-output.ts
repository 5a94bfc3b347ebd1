import { frontPageUrlOf } from '../../operations/control/index.ts';
import { formatProcessTable } from '../terminal/process-table.ts';
import { describeReadyProcesses, formatDuration } from './core/describe.ts';
import { suggestedCommands } from './core/proposals.ts';
import type { DevelopmentMode } from './development.ts';
import type { ProcessFleet } from './driver/fleet.ts';
import { labWarning } from './lab.ts';
import type { UpCommandOptions } from './options.ts';

interface StartupOutputDependencies {
  readonly fleet: ProcessFleet;
  readonly development: DevelopmentMode;
  /** Returns the console's URL, or null if the run has no console. */
  readonly consoleAddress: () => string | null;
  /**
   * Is called once, when all are ready. Resolves to the demos' logins, or to undefined if `up` is stopping.
   */
  readonly loadDemos: () => Promise<readonly string[] | undefined>;
}

/** What `holdfast up` prints when startup ends: the status table, suggested commands and next steps. */
export class StartupOutput {
  readonly #options: UpCommandOptions;
  readonly #dependencies: StartupOutputDependencies;
  #isTableShown = false;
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

  /** Prints the status table once. Instances that become ready later are logged. */
  showTable(): void {
    this.#isTableShown = true;
    const { out } = this.#options;
    const rows = this.#dependencies.fleet.rows();
    out.line();
    out.lines(formatProcessTable(out, rows, { detailed: false, wallMs: Date.now(), indent: '  ' }));

    const missing = rows.filter(({ state }) => state !== 'ready').map(({ instance }) => instance);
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
    const pages = this.#frontPage() ? [] : suggestions.filter((line) => line.startsWith('http://'));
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
    out.line();
    if (this.#options.lab) out.line(labWarning);
    out.lines(lines);
    if (address !== null) {
      const frontPage = this.#frontPage();
      out.line(`See it all: ${frontPage === undefined ? address : frontPage + new URL(address).search}`);
    }
    if (development.inspection) out.line(development.inspection.text);
    out.line('Ctrl-C stops everything. From a second terminal: npx holdfast ps, npx holdfast --help');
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
    const written = systems.flatMap((system) => system.try);
    const proposed = suggestedCommands(written, specs);
    if (proposed.length > 0) return proposed;
    const prefixes = gateway.routes.flatMap(({ prefix }) => prefix ?? []);
    const route = prefixes.slice(0, 1).map((prefix) => `curl {gateway}${prefix}/health`);
    return [...suggestedCommands(route, specs), 'npx holdfast ps'].slice(0, 1);
  }
}
