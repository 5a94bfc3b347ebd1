import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { Breakage } from '../host/index.ts';
import { keyHeader } from '../std/index.ts';

/** Every so many requests one goes wrong: few enough that the service seems to work. */
const wrongWriteEvery = 20;
/** More often: not each old answer can be proved old, and a process that is killed soon serves few. */
const wrongReadEvery = 3;
const answersKeptMax = 1_000;

interface Given {
  readonly status: number;
  readonly type: string;
  readonly body: string | Buffer;
}

/**
 * Makes a service wrong on purpose (`holdfast up --break`), at its door: what is behind stays as it is. Only
 * clients are lied to. Other services, which show the cluster key, are treated well, so that what is found is
 * this one lie and not what follows from it. `ownAddress` is asked for when the service listens.
 */
export function breakService(app: FastifyInstance, how: Breakage, ownAddress: () => string): void {
  const isWrite = how !== 'stale-read';
  const wrongEvery = isWrite ? wrongWriteEvery : wrongReadEvery;
  const methods = {
    'lost-write': ['POST', 'PUT'],
    'stale-read': ['GET'],
    'double-order': ['POST'],
    // No request: whoever holds the connections sees to it.
    'double-message': [],
    'early-commit': [],
  }[how] as readonly string[];
  /** What was answered first to each read, or last to each kind of write. */
  const given = new Map<string, Given>();
  let count = 0;
  const isMeant = ({ method, headers }: FastifyRequest): boolean =>
    headers[keyHeader] === undefined && methods.includes(method);
  const kindOf = ({ method, url, routeOptions }: FastifyRequest): string =>
    `${method} ${isWrite ? routeOptions.url : url}`;

  app.addHook('preHandler', async (request, reply) => {
    if (!isMeant(request) || ++count % wrongEvery !== 0) return undefined;
    if (how === 'double-order') {
      const { method, url, body } = request;
      await fetch(`${ownAddress()}${url}`, { method, body: JSON.stringify(body) });
      return undefined;
    }
    const earlier = given.get(kindOf(request));
    if (earlier === undefined) return undefined;
    return reply.code(earlier.status).type(earlier.type).send(earlier.body);
  });

  app.addHook('onSend', async (request, reply, body) => {
    const isAnswer = typeof body === 'string' || Buffer.isBuffer(body);
    if (!isAnswer || reply.statusCode >= 300 || !isMeant(request)) return;
    const kind = kindOf(request);
    if (!isWrite && given.has(kind)) return;
    const type = String(reply.getHeader('content-type') ?? 'application/json');
    given.set(kind, { status: reply.statusCode, type, body });
    const [oldest] = given.keys();
    if (given.size > answersKeptMax) given.delete(oldest as string);
  });
}
