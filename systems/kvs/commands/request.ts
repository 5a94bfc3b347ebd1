import { request } from 'node:http';
import { describeError, HoldfastError, keyHeader, must } from 'holdfast/std';
import type { CommandContext } from 'holdfast/topology';

const timeoutMs = 10_000;
const readyMs = 1_000;

export interface ReplicaRequest {
  readonly method: 'GET' | 'PUT' | 'DELETE';
  readonly path: string;
  readonly body?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** Whether the request needs the cluster key. */
  readonly isInternal?: boolean;
}

export interface ReplicaResponse {
  readonly status: number;
  readonly text: string;
  readonly fields: Readonly<Record<string, unknown>>;
  /** The address of the replica that responded, such as `127.0.0.1:8090`. */
  readonly replica: string;
}

/**
 * Sends a request to the named replica, or else to the first reachable one. Throws `unavailable`. A request
 * that may have been executed is not sent to another replica, which would execute it twice.
 */
export async function send(
  context: CommandContext,
  replica: string | undefined,
  replicaRequest: ReplicaRequest,
): Promise<ReplicaResponse> {
  const addresses = replica === undefined ? context.addressesOf('kvs') : [addressOf(context, replica)];
  const failures: string[] = [];
  for (const address of addresses) {
    try {
      // A replica that hangs is skipped early if there are others to try.
      if (replica === undefined)
        await sendToOne(address, undefined, { method: 'GET', path: '/ready' }, readyMs);
      return await sendToOne(address, context.clusterKey, replicaRequest, timeoutMs);
    } catch (error) {
      if (!(error instanceof HoldfastError) || error.mayHaveExecuted) throw error;
      failures.push(error.message);
    }
  }
  const hint = context.running ? '' : ' Nothing runs: start it with `npm start` or `npx holdfast up`.';
  throw new HoldfastError('unavailable', failures.join(' ') + hint);
}

/** Describes why a replica refused a request. */
export function refusalIn({ replica, status, text, fields }: ReplicaResponse): string {
  const why = typeof fields.error === 'string' ? fields.error : text.slice(0, 200);
  return `${replica}: ${why.replace(/\.$/, '')} (${status}).`;
}

function addressOf(context: CommandContext, replica: string): string {
  if (!/^\d+$/.test(replica)) {
    const address = `http://${replica}`;
    if (URL.canParse(address) && /:\d+$/.test(replica)) return address;
    const message = `--replica is a number from 1 on or host:port, not "${replica}".`;
    throw new HoldfastError('invalid_argument', message);
  }
  const all = context.addressesOf('kvs');
  const number = Number(replica);
  if (number >= 1 && number <= all.length) return must(all[number - 1], 'an address');
  const message = `There is no replica ${replica}: they are numbered from 1 to ${all.length}.`;
  throw new HoldfastError('invalid_argument', message);
}

function sendToOne(
  address: string,
  key: string | undefined,
  replicaRequest: ReplicaRequest,
  withinMs: number,
): Promise<ReplicaResponse> {
  const { method, path, body, headers, isInternal = false } = replicaRequest;
  const { hostname, port, host } = new URL(address);
  return new Promise((resolve, reject) => {
    let isConnected = false;
    const fail = (error: unknown): void => reject(failureOf(replicaRequest, host, isConnected, error));
    const sent = request(
      {
        // Avoid `fetch`, which would resolve the keys `.` and `..` as path segments.
        ...{ hostname: hostname.replace(/^\[|\]$/g, ''), port, path, method },
        // A dedicated connection, so that nothing has been sent before it is established.
        agent: false,
        headers: {
          ...headers,
          'content-length': Buffer.byteLength(body ?? ''),
          // The cluster key is sent only with requests that need it.
          ...(isInternal && key !== undefined ? { [keyHeader]: key } : {}),
        },
        signal: AbortSignal.timeout(withinMs),
      },
      (response) => {
        response.toArray().then((chunks) => {
          const text = Buffer.concat(chunks).toString();
          resolve({ status: response.statusCode ?? 0, text, fields: fieldsIn(text), replica: host });
        }, fail);
      },
    );
    sent.on('socket', (socket) => {
      socket.once('connect', () => {
        isConnected = true;
      });
    });
    sent.on('error', fail);
    sent.end(body);
  });
}

function failureOf(
  { method, path }: ReplicaRequest,
  host: string,
  isConnected: boolean,
  cause: unknown,
): HoldfastError {
  const why = reasonOf(cause);
  if (!isConnected || method === 'GET') {
    const message = `${host} cannot be reached (${why}).`;
    return new HoldfastError('unavailable', message, { mayHaveExecuted: false });
  }
  const look = path === '/view' ? 'view' : 'get <key>';
  const message =
    `${host} was sent the request and has not responded (${why}): it may or may not have been done. ` +
    `Look with \`npx holdfast kvs ${look}\`, and do it again if it was not.`;
  return new HoldfastError('unavailable', message, { mayHaveExecuted: true });
}

function fieldsIn(text: string): Readonly<Record<string, unknown>> {
  try {
    return JSON.parse(text) as Readonly<Record<string, unknown>>;
  } catch {
    return {};
  }
}

function reasonOf(error: unknown): string {
  const { name, code } = error as NodeJS.ErrnoException;
  return name === 'AbortError' || name === 'TimeoutError'
    ? 'no response in time'
    : (code ?? describeError(error));
}
