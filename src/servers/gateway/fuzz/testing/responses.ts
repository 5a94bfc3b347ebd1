import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { Prng } from '../../../../foundation/std/index.ts';
import { pickRandomElement } from '../../../../foundation/std/testing/index.ts';
import {
  fuzzedHttpMessages,
  HttpMessageCollector,
  type ParsedHttpMessage,
} from '../../../../network/http1/testing/index.ts';
import { RawHttpTestConnection } from '../../conformance/testing/connection.ts';
import { desyncCheckResponse, expectNoResponseDesync, FuzzFailure, type FuzzTarget } from './fuzz.ts';

/**
 * Fuzzes with mutated responses. The client gets an unambiguous response, an error or a cut-off, and no byte
 * ever becomes part of the response to another request.
 */
export class ResponseFuzzer implements FuzzTarget {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #answer = Buffer.alloc(0);
  /** Whether the response is self-delimiting. */
  #hasEnd = false;

  private constructor() {
    this.#server = createServer((socket) => this.#serve(socket));
  }

  static async start(): Promise<ResponseFuzzer> {
    const fuzz = new ResponseFuzzer();
    fuzz.#server.listen(0, '127.0.0.1');
    await once(fuzz.#server, 'listening');
    return fuzz;
  }

  get upstream(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  stop(): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
  }

  async run(gatewayPort: number, seed: number): Promise<void> {
    const prng = new Prng(seed);
    const text = fuzzedHttpMessages(prng, 'answers');
    // Most requests are POSTs, which are not retried, because retries are slow.
    const method = pickRandomElement(prng, ['POST', 'POST', 'POST', 'POST', 'POST', 'POST', 'HEAD', 'GET']);
    this.#answer = Buffer.from(text, 'latin1');
    const said = new HttpMessageCollector([method]);
    said.take(this.#answer);
    const isFinal = ({ about }: ParsedHttpMessage): boolean => Number(about.status) >= 200;
    const first = said.messages.findIndex(isFinal);
    this.#hasEnd = first >= 0 && first < said.whole;

    const client = await RawHttpTestConnection.open(gatewayPort, [method, 'GET']);
    const behind = `behind-${seed}`;
    client.socket.write(
      `${method} /up/answer HTTP/1.1\r\nHost: a\r\n${method === 'POST' ? 'Content-Length: 0\r\n' : ''}\r\n` +
        `GET /up/${behind} HTTP/1.1\r\nHost: a\r\n\r\n`,
    );
    const answers = (): ParsedHttpMessage[] =>
      client.answers.messages.slice(0, client.answers.whole).filter((each) => isFinal(each));
    await client.until(() => answers().length === 2);
    const got = answers();
    client.socket.destroy();
    await expectNoResponseDesync(gatewayPort, `after-${seed}`);

    const fault = (what: string): FuzzFailure => new FuzzFailure(what, { method, said: text, got });
    if (got.length < 2 && !client.isClosed) throw fault('an answer is missing');
    if (got[1] !== undefined && got[1].body !== `/${behind}`) throw fault('the next answer is astray');
    const [one] = got;
    const given = said.messages[first];
    if (one !== undefined && one.about.status === given?.about.status && one.body === given?.body) return;
    if (this.#hasEnd) throw fault('a good answer did not come through');
    if (one !== undefined && Number(one.about.status) < 500)
      throw fault('another answer came than was given');
  }

  #serve(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on('close', () => this.#sockets.delete(socket));
    socket.on('error', () => {});
    let asked = '';
    socket.on('data', (bytes) => {
      asked += bytes.toString('latin1');
      // In this fuzzer the forwarded requests have no body, so each ends at a blank line.
      for (let end = asked.indexOf('\r\n\r\n'); end >= 0; end = asked.indexOf('\r\n\r\n')) {
        const [, target = ''] = asked.split(' ', 2);
        asked = asked.slice(end + 4);
        if (target !== '/answer') {
          socket.write(desyncCheckResponse(target));
        } else if (this.#hasEnd) {
          socket.write(this.#answer);
        } else {
          socket.end(this.#answer);
        }
      }
    });
  }
}
