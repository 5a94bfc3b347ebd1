import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { HttpMessageCollector } from '../../../../network/http1/testing/index.ts';

/** The timeout for a server under test that neither responds nor closes the connection. */
const waitMsMax = 5_000;
/** A raw client connection. */
export class RawHttpTestConnection {
  readonly socket: Socket;
  readonly answers: HttpMessageCollector;
  isClosed = false;
  #wake: () => void = () => {};

  private constructor(socket: Socket, methods: readonly string[]) {
    this.socket = socket;
    this.answers = new HttpMessageCollector(methods);
    socket.on('data', (bytes: Buffer) => {
      this.answers.take(bytes);
      this.#wake();
    });
    const closed = (): void => {
      this.isClosed = true;
      this.#wake();
    };
    // A reset also counts as a close.
    socket.on('error', closed);
    socket.on('end', closed);
    socket.on('close', closed);
  }

  /** `methods` are those of the requests that will be sent. The last one applies to all further requests. */
  static async open(port: number, methods: readonly string[]): Promise<RawHttpTestConnection> {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    await once(socket, 'connect');
    return new RawHttpTestConnection(socket, methods);
  }

  /** The bodies of all whole responses. */
  get texts(): string[] {
    return this.answers.messages.slice(0, this.answers.whole).map(({ body }) => body);
  }

  /** Resolves when the condition holds, the connection closes, or the wait times out. */
  async until(holds: () => boolean): Promise<void> {
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      this.#wake();
    }, waitMsMax);
    while (!holds() && !this.isClosed && !isLate) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    clearTimeout(timer);
  }
}
