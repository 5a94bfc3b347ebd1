import { limits } from '../../limits.ts';
import { refreshTableTypes } from '../../up/watch/sources.ts';
import type { ServiceSources } from './wire.ts';

/** Refreshes table types beside the reloads, which must not wait for them. */
export class TableTypesRefresher implements AsyncDisposable {
  readonly #configFile: string;
  readonly #say: (text: string) => void;
  readonly #stale = new Map<string, ServiceSources>();
  readonly #stopping = new AbortController();
  #work: Promise<void> = Promise.resolve();

  constructor(configFile: string, say: (text: string) => void) {
    this.#configFile = configFile;
    this.#say = say;
  }

  refresh(services: readonly ServiceSources[]): void {
    for (const each of services) this.#stale.set(each.service, each);
    this.#work = this.#work.then(() => this.#refreshStale()).catch((error) => this.#say(String(error)));
  }

  async #refreshStale(): Promise<void> {
    const { signal } = this.#stopping;
    const services = [...this.#stale.values()];
    this.#stale.clear();
    if (signal.aborted) return;

    const bounds = { signal, timeout: limits.reloadTableTypesMaxMs };
    const lines = await refreshTableTypes(services, this.#configFile, bounds);
    if (!signal.aborted) for (const line of lines) this.#say(line);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping.abort();
    await this.#work;
  }
}
