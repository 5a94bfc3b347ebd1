import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

interface Loss {
  readonly what: 'request' | 'response';
  readonly containing: string;
  readonly onLost: () => unknown;
}

/** The ReadyForQuery message with which the server ends a transaction. */
const transactionEnded = 'Z\0\0\0\x05I';

/**
 * A TCP proxy in front of one PostgreSQL server, which injects network faults such as lost messages and
 * broken connections.
 */
export class FaultyProxy {
  readonly #target: URL;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #loss: Loss | undefined;
  #isFrozen = false;

  static async start(url: string): Promise<FaultyProxy> {
    const proxy = new FaultyProxy(new URL(url));
    await once(proxy.#server.listen(0, '127.0.0.1'), 'listening');
    return proxy;
  }

  private constructor(target: URL) {
    this.#target = target;
    this.#server = createServer({ noDelay: true }, (client) => this.#accept(client));
  }

  /** `host:port` of the proxy. */
  get name(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  get url(): string {
    return Object.assign(new URL(this.#target), { host: this.name }).href;
  }

  /**
   * Drops the next COMMIT or its response, runs `meanwhile`, and then closes that connection. Resolves when
   * all of that has happened. `containing` selects the transaction by a text in its SQL or parameters,
   * which matters where background work commits too.
   */
  loseNextCommit(what: Loss['what'], meanwhile: () => unknown = () => {}, containing = ''): Promise<void> {
    return new Promise((resolve, reject) => {
      const onLost = () => Promise.resolve(meanwhile()).then(() => resolve(), reject);
      this.#loss = { what, containing, onLost };
    });
  }

  /** Closes all present connections. */
  cut(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Silently drops everything from now on, like a machine that has lost power. */
  freeze(): void {
    this.#isFrozen = true;
  }

  close(): void {
    this.#server.close();
    this.cut();
  }

  #accept(client: Socket): void {
    const server = connect({ port: Number(this.#target.port), host: this.#target.hostname, noDelay: true });
    for (const socket of [client, server]) {
      this.#sockets.add(socket);
      socket.on('error', () => {}).on('close', () => this.#sockets.delete(socket));
    }
    let onResponse: (() => void) | undefined;
    let isSelected = false;
    client.on('close', () => this.#isFrozen || server.destroy());
    server.on('close', () => {
      if (onResponse !== undefined) onResponse();
      else if (!this.#isFrozen) client.end();
    });
    client.on('data', (data: Buffer) => {
      isSelected ||= this.#loss !== undefined && data.includes(this.#loss.containing);
      const loss = isSelected && data.includes('COMMIT\0') ? this.#loss : undefined;
      if (loss !== undefined) {
        this.#loss = undefined;
        onResponse = async () => {
          onResponse = () => {};
          await loss.onLost();
          client.destroy();
        };
      }
      if (loss?.what === 'request') onResponse?.();
      else if (!this.#isFrozen) server.write(data);
    });
    server.on('data', (data: Buffer) => {
      if (onResponse === undefined && !this.#isFrozen) client.write(data);
      if (!data.includes(transactionEnded)) return;
      isSelected = false;
      onResponse?.();
    });
  }
}
