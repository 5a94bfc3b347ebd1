import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

/** A TCP proxy in front of one PostgreSQL server, which loses what a network can lose. */
export class FaultyProxy {
  readonly #target: URL;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #loss: { readonly what: 'request' | 'response'; readonly onLost: () => unknown } | undefined;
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
   * all of that has happened.
   */
  loseNextCommit(what: 'request' | 'response', meanwhile: () => unknown = () => {}): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#loss = { what, onLost: () => Promise.resolve(meanwhile()).then(() => resolve(), reject) };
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
    client.on('close', () => this.#isFrozen || server.destroy());
    server.on('close', () => this.#isFrozen || onResponse !== undefined || client.end());
    client.on('data', (data: Buffer) => {
      const loss = data.includes('COMMIT\0') ? this.#loss : undefined;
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
    server.on('data', (data) => {
      if (onResponse !== undefined) onResponse();
      else if (!this.#isFrozen) client.write(data);
    });
  }
}
