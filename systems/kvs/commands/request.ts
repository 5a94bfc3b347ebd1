import type { IncomingMessage } from 'node:http';
import { text as readText } from 'node:stream/consumers';
import { describeError, HoldfastError, jsonOrUndefined } from 'holdfast/std';
import type { CommandContext } from 'holdfast/topology';

// An `import` of node:http would also load Node's own copy of undici.
const { request } = process.getBuiltinModule('node:http');

const timeoutMs = 10_000;
const readyMs = 1_000;

export interface ReplicaRequest {
  readonly method: 'GET' | 'PUT' | 'DELETE';
  readonly path: string;
  readonly body?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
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
export async function sendToReplica(
  context: CommandContext,
  replica: string | undefined,
  replicaRequest: ReplicaRequest,
): Promise<ReplicaResponse> {
  const addresses = replica === undefined ? context.addressesOf('kvs') : [addressOf(context, replica)];
  const failures: string[] = [];
  for (const address of addresses) {
    try {
      // If there are other replicas to try, probe this one first, so that a hung replica is skipped early.
      if (replica === undefined) await sendToOne(address, { method: 'GET', path: '/ready' }, readyMs);
      return await sendToOne(address, replicaRequest, timeoutMs);
    } catch (error) {
      if (!(error instanceof HoldfastError) || error.mayHaveExecuted) throw error;
      failures.push(error.message);
    }
  }
  const hint = context.running ? '' : ' Nothing runs: start it with `npx holdfast up`.';
  throw new HoldfastError('unavailable', failures.join(' ') + hint);
}

/** Prints why a replica refused a request, and returns the exit code. */
export function printReplicaRefusal(context: CommandContext, response: ReplicaResponse): number {
  const { replica, status, text, fields } = response;
  const why = typeof fields.error === 'string' ? fields.error : text.slice(0, 200);
  context.complain(`${replica}: ${why.replace(/\.$/, '')} (${status}).`);
  if (why.startsWith('Causal dependencies')) {
    context.complain(
      'The replica is behind what an earlier command saw. Try again, or ignore that with --fresh.',
    );
  }
  return 1;
}

function addressOf(context: CommandContext, replica: string): string {
  if (!/^\d+$/.test(replica)) {
    const address = `http://${replica}`;
    if (URL.canParse(address) && /:\d+$/.test(replica)) return address;
    const message = `--replica is a number from 1 on or host:port, not "${replica}".`;
    throw new HoldfastError('invalid_argument', message);
  }
  const all = context.addressesOf('kvs');
  const address = all[Number(replica) - 1];
  if (address !== undefined) return address;
  const message = `There is no replica ${replica}: they are numbered from 1 to ${all.length}.`;
  throw new HoldfastError('invalid_argument', message);
}

async function sendToOne(
  address: string,
  { method, path, body, headers }: ReplicaRequest,
  withinMs: number,
): Promise<ReplicaResponse> {
  const { host } = new URL(address);
  const signal = AbortSignal.timeout(withinMs);
  // Avoid `fetch`, which would resolve the keys `.` and `..` as path segments.
  const sent = request(address, {
    method,
    path,
    headers: { ...headers, 'content-length': Buffer.byteLength(body ?? '') },
    // Use a new connection, so that a failure to connect proves that nothing was sent.
    agent: false,
    signal,
  });
  let isConnected = false;
  sent.on('socket', (socket) => socket.once('connect', () => (isConnected = true)));
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      sent.on('response', resolve).on('error', reject).end(body);
    });
    const text = await readText(response);
    const fields = (jsonOrUndefined(text) ?? {}) as ReplicaResponse['fields'];
    return { status: response.statusCode ?? 0, text, fields, replica: host };
  } catch (error) {
    const { code = describeError(error) } = error as NodeJS.ErrnoException;
    const why = signal.aborted ? 'no response in time' : code;
    const mayHaveExecuted = isConnected && method !== 'GET';
    const command = path === '/view' ? 'view' : 'get <key>';
    const message = mayHaveExecuted
      ? `${host} was sent the request and has not responded (${why}): it may or may not have been done. ` +
        `Look with \`npx holdfast kvs ${command}\`, and do it again if it was not.`
      : `${host} cannot be reached (${why}).`;
    throw new HoldfastError('unavailable', message, { mayHaveExecuted });
  }
}
