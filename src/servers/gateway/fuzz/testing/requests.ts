import { once } from 'node:events';
import { createServer, METHODS, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Prng } from '../../../../foundation/std/index.ts';
import { pickRandomElement } from '../../../../foundation/std/testing/index.ts';
import {
  fuzzedHttpMessages,
  HttpMessageCollector,
  mutateText,
  type ParsedHttpMessage,
} from '../../../../network/http1/testing/index.ts';
import { httpConformanceCases } from '../../conformance/testing/cases/index.ts';
import { RawHttpTestConnection } from '../../conformance/testing/connection.ts';
import { normalisePath } from '../../core/path.ts';
import {
  expectNoResponseDesync,
  FuzzFailure,
  type FuzzTarget,
  writeToSocketInRandomChunks,
} from './fuzz.ts';

interface ReceivedRequest {
  readonly method: string;
  readonly target: string;
  readonly body: string;
}

/**
 * Fuzzes with mutated requests. The upstream parses each forwarded request with Node's own parser and echoes
 * it. This reveals requests that the gateway and Node parse differently, and misrouted responses.
 */
export class RequestFuzzer implements FuzzTarget {
  readonly #heard: ReceivedRequest[] = [];
  /** Requests that the upstream could not parse, which the gateway should never have forwarded. */
  readonly #unread: string[] = [];
  /** The requests of the previous client, which disconnected early. They may still be in flight. */
  #leftBehind: readonly ParsedHttpMessage[] = [];
  readonly #server: Server;

  private constructor() {
    this.#server = createServer({ keepAliveTimeout: 60_000 }, (request, response) => {
      const parts: Buffer[] = [];
      request.on('data', (part) => parts.push(part));
      request.on('end', () => {
        const { method = '', url = '' } = request;
        const heard = { method, target: url, body: Buffer.concat(parts).toString('latin1') };
        this.#heard.push(heard);
        response.end(JSON.stringify(heard), 'latin1');
      });
    });
    this.#server.on('clientError', (error: NodeJS.ErrnoException, socket) => {
      // When a client disconnects in the middle of a body, the upstream connection ends there too.
      const isCutOff = error.code === 'HPE_INVALID_EOF_STATE' || !error.code?.startsWith('HPE_');
      if (!isCutOff) this.#unread.push(`${error.code}: ${error.message}`);
      socket.destroy();
    });
  }

  static async start(): Promise<RequestFuzzer> {
    const fuzz = new RequestFuzzer();
    fuzz.#server.listen(0, '127.0.0.1');
    await once(fuzz.#server, 'listening');
    return fuzz;
  }

  get upstream(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  stop(): void {
    this.#server.closeAllConnections();
    this.#server.close();
  }

  async run(gatewayPort: number, seed: number): Promise<void> {
    const prng = new Prng(seed);
    const marker = `GET /up/behind-${seed} HTTP/1.1\r\nHost: a\r\n\r\n`;
    const text = mutatedRequests(prng) + marker;
    const sent = new HttpMessageCollector();
    sent.take(Buffer.from(text, 'latin1'));
    const whole = sent.messages.slice(0, sent.whole);
    this.#heard.length = 0;

    const client = await RawHttpTestConnection.open(
      gatewayPort,
      sent.messages.map(({ about }) => String(about.method)),
    );
    await writeToSocketInRandomChunks(prng, client.socket, text);
    // Some clients disconnect before they get their responses.
    const stays = prng.chance(0.9);
    const due = whole.length + (sent.problem === undefined ? 0 : 1);
    if (stays) await client.until(() => finalAnswers(client).length >= due);
    const answers = finalAnswers(client);
    client.socket.destroy();
    await expectNoResponseDesync(gatewayPort, `after-${seed}`);

    const fault = (what: string): FuzzFailure =>
      new FuzzFailure(what, { sent: text, answers, heard: this.#heard });
    const unread = this.#unread.splice(0).join(', ');
    // Node supports only some methods, and a body is partly forwarded before an error in it is found.
    const isKnown = sent.messages.every(({ about }) => METHODS.includes(String(about.method)));
    if (unread !== '' && isKnown && sent.problem === undefined) {
      throw fault(`the upstream could not read it: ${unread}`);
    }
    if (stays && answers.length < due && !client.isClosed) throw fault('an answer is missing');
    for (const [at, { body }] of answers.entries()) {
      if (!body.startsWith('{"method"')) continue;
      const request = whole[at];
      if (request === undefined || !isSame(request, JSON.parse(body)))
        throw fault(`answer ${at} is astray`);
    }
    const asked = [...whole, ...this.#leftBehind];
    for (const heard of this.#heard) {
      const isAsked = heard.target === `/after-${seed}` || asked.some((request) => isSame(request, heard));
      if (!isAsked) throw fault(`nobody asked for ${heard.method} ${heard.target}`);
    }
    this.#leftBehind = stays ? [] : whole;
  }
}

function mutatedRequests(prng: Prng): string {
  if (prng.chance(0.5)) return fuzzedHttpMessages(prng, 'requests', ['/up/1', '/up/2', '/up/3']);
  const { sent } = pickRandomElement(prng, httpConformanceCases);
  return mutateText(prng, typeof sent === 'string' ? sent : sent.join(''));
}

function finalAnswers({ answers }: RawHttpTestConnection): ParsedHttpMessage[] {
  return answers.messages.slice(0, answers.whole).filter(({ about }) => Number(about.status) >= 200);
}

/** Compares a sent and a received request, allowing for path normalisation and prefix stripping. */
function isSame({ about, body }: ParsedHttpMessage, heard: ReceivedRequest): boolean {
  const { method, target } = about as { readonly method: string; readonly target: string };
  const [, asked = '', query = ''] = /^([^?]*)(.*)$/s.exec(target) ?? [];
  const plain = normalisePath(asked);
  if (typeof plain !== 'string') return false;
  const path = plain.replace(/^\/(?:up|probe)\/?/, '/') + query;
  return method === heard.method && path === heard.target && body === heard.body;
}
