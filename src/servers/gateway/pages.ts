import { describeError } from '../../foundation/std/index.ts';
import type { Logger } from '../../foundation/telemetry/index.ts';
import { type FileResponse, hasIndexPage, serveFile } from '../files/index.ts';
import type { StaticPageRules } from './config/index.ts';
import type { FoundRoute } from './core/route-table.ts';
import type { ClientConnection } from './forward/client.ts';
import { formatHeaderLines } from './forward/own-response.ts';
import type { GatewayRefusal } from './refusals.ts';

// `getBuiltinModule` is used because importing node:http would also load Node's WebSocket and fetch client.
const { STATUS_CODES } = process.getBuiltinModule('node:http');

/** Serves the static pages of the gateway from disk. */
export class StaticPageServer {
  readonly #log: Logger;
  /** The last problem logged for each folder, so that requests do not repeat it. */
  readonly #problems = new Map<string, string>();

  constructor(log: Logger) {
    this.#log = log;
  }

  /** Warns of pages that have not been built. */
  adopt(pages: readonly StaticPageRules[]): void {
    this.#problems.clear();
    for (const page of pages) if (!hasIndexPage(page.files)) this.#unavailable(page);
  }

  /** Serves a file, or returns the refusal for the caller to send. It never rejects. */
  async serve(
    client: ClientConnection,
    page: StaticPageRules,
    { path, isBare }: Pick<FoundRoute<unknown>, 'path' | 'isBare'>,
  ): Promise<GatewayRefusal | undefined> {
    const { head, method, target } = client.reader;
    // Without the trailing slash, a browser resolves relative links outside the prefix.
    if (isBare && /\btext\/html\b/i.test(head.valueOf('accept') ?? '')) {
      const location = target.replace(/(?=\?|$)/, '/');
      write(client, { status: 302, headers: { location, 'content-length': '0' } });
      return undefined;
    }
    let response: FileResponse | undefined;
    try {
      response = await serveFile(page.files, {
        method,
        target: path,
        header: (name) => head.valueOf(name),
        policy: page.policy,
      });
    } catch (error) {
      return this.#unavailable(page, describeError(error));
    }
    if (response === undefined) {
      if (!hasIndexPage(page.files)) return this.#unavailable(page);
      return { status: 404, message: `There is no ${path.split('?', 1)[0]} at ${page.prefix}.` };
    }
    write(client, response);
    return undefined;
  }

  #unavailable(
    { prefix, files }: StaticPageRules,
    problem = `There is no page in ${files}: build it first.`,
  ): GatewayRefusal {
    if (this.#problems.get(files) !== problem) this.#log.warn(problem);
    this.#problems.set(files, problem);
    const message = `The page at ${prefix} has not been built, or cannot be read: see the gateway's log.`;
    return { status: 503, message };
  }
}

function write(client: ClientConnection, { status, headers, body }: FileResponse): void {
  const { socket } = client;
  body?.on('error', () => client.cutOff());
  if (client.isClosed || socket.destroyed) {
    body?.destroy();
    return;
  }
  const lines = formatHeaderLines(Object.entries(headers)) + client.connectionLine(true);
  socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${lines}\r\n`, 'latin1');
  if (body === undefined) {
    client.responded();
    return;
  }
  let bytesLeft = Number(headers['content-length']);
  const abandon = (): void => void body.destroy();
  socket.once('close', abandon);
  body.on('data', (chunk: Buffer | string) => {
    bytesLeft -= Buffer.byteLength(chunk);
  });
  body.pipe(socket, { end: false });
  body.on('end', () => {
    socket.off('close', abandon);
    // If the file changed size meanwhile, the only way to tell the client is to close the connection.
    if (bytesLeft === 0) client.responded();
    else client.cutOff();
  });
}
