interface Shared {
  readonly opened: Promise<{ close(): Promise<void> }>;
  userCount: number;
}

/** One service's use of a shared resource. The resource is closed when the last use is released. */
export interface RefCountedConnectionsHandle<Value> {
  readonly value: Value;
  release(): Promise<void>;
}

/** @internal The connections of one process, which all of its services with the same URL use together. */
export class ProcessConnections {
  /** The URL of the database in which each service that has no tables yet gets its own schema. */
  readonly urlWithSchemas: string | undefined;
  readonly #byUrl = new Map<string, Shared>();

  constructor(urlWithSchemas: string | undefined) {
    this.urlWithSchemas = urlWithSchemas;
  }

  /** Calls `open` unless the connections to `url` are open already. */
  async lease<Value extends { close(): Promise<void> }>(
    url: string,
    open: () => Promise<Value>,
  ): Promise<RefCountedConnectionsHandle<Value>> {
    const shared = this.#byUrl.get(url) ?? { opened: open(), userCount: 0 };
    this.#byUrl.set(url, shared);
    shared.userCount += 1;

    const value = (await shared.opened.catch((error: unknown) => {
      if (this.#byUrl.get(url) === shared) this.#byUrl.delete(url);
      throw error;
    })) as Value;

    let released: Promise<void> | undefined;
    const release = async (): Promise<void> => {
      shared.userCount -= 1;
      if (shared.userCount > 0) return;
      this.#byUrl.delete(url);
      await value.close();
    };
    return { value, release: () => (released ??= release()) };
  }
}
