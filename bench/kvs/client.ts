import { once } from 'node:events';
import { Agent, request } from 'node:http';
import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import {
  benchKeyAtIndex,
  decodeEtcdRangeValue,
  encodeEtcdGrpcRequest,
  grpcHeaders,
  type KeyValueDataset,
  keyValueHttpRequest,
  type StoreLoadTarget,
  verifiableValueForKey,
} from './wire.ts';

/** A client of one server, for work that needs no fast load generator. */
export interface KeyValueBenchClient extends Disposable {
  /** Writes the value, or reads the key if none is given. Rejects with the status of a failure. */
  readonly send: (key: string, value?: string) => Promise<string | undefined>;
}

export function createKeyValueBenchClient(target: StoreLoadTarget, address: string): KeyValueBenchClient {
  if (target.protocol === 'redis') return redisClient(address);
  return target.protocol === 'etcd-grpc' ? grpcClient(address) : httpClient(target, address);
}

/** Writes every key once. */
export function fillStore(
  target: StoreLoadTarget,
  { keys, valueBytes }: KeyValueDataset,
  inFlight = 32,
): Promise<void> {
  return forEachKey(target, keys, inFlight, (client, key) =>
    client.send(key, verifiableValueForKey(key, valueBytes)),
  );
}

/** Counts the keys whose stored value is corrupt, or that do not return a newly written value. */
export async function countCorruptKeys(
  target: StoreLoadTarget,
  { keys, valueBytes }: KeyValueDataset,
): Promise<number> {
  let wrong = 0;
  await forEachKey(target, keys, 30, async (client, key) => {
    const old = await client.send(key);
    const [owner = '', nonce] = old?.split('.') ?? [];
    // redis-benchmark writes the same value to every key.
    const isIntact =
      old === verifiableValueForKey(target.protocol === 'redis' ? owner : key, valueBytes, nonce);
    const value = verifiableValueForKey(key, valueBytes);
    if (isIntact) await client.send(key, value);
    if ((await client.send(key)) !== value) wrong++;
  });
  return wrong;
}

async function forEachKey(
  target: StoreLoadTarget,
  keys: number,
  inFlight: number,
  visit: (client: KeyValueBenchClient, key: string) => Promise<unknown>,
): Promise<void> {
  using stack = new DisposableStack();
  const clients = target.addresses.map((address) => stack.use(createKeyValueBenchClient(target, address)));
  let next = 0;
  const work = async (_: unknown, at: number): Promise<void> => {
    while (next < keys)
      await visit(clients[at % clients.length] as KeyValueBenchClient, benchKeyAtIndex(target, next++));
  };
  await Promise.all(Array.from({ length: inFlight }, work));
}

function httpClient(target: StoreLoadTarget, address: string): KeyValueBenchClient {
  const agent = new Agent({ keepAlive: true });
  return {
    [Symbol.dispose]: () => agent.destroy(),
    async send(key, value) {
      const { method, path, body } = keyValueHttpRequest(target, key, value);
      const headers = body === '' ? {} : { 'content-type': 'application/json' };
      const sent = request(`http://${address}${path}`, { method, headers, agent }).end(body);
      const [response] = await once(sent, 'response');
      const received = await text(response);
      if (response.statusCode === 404 && value === undefined) return undefined;
      if (response.statusCode > 201) throw new Error(`HTTP ${response.statusCode}`);
      const json = JSON.parse(received);
      return json.kvs === undefined ? json.value : atob(json.kvs[0].value);
    },
  };
}

function grpcClient(address: string): KeyValueBenchClient {
  // The streams report a failure of the session.
  const session = connectHttp2(`http://${address}`).on('error', () => undefined);
  return {
    [Symbol.dispose]: () => session.destroy(),
    async send(key, value) {
      const { path, body } = encodeEtcdGrpcRequest(key, value);
      const stream = session.request({ ':method': 'POST', ':path': path, ...grpcHeaders }).end(body);
      let status: unknown;
      for (const event of ['response', 'trailers']) {
        stream.once(event, (headers) => {
          status ??= headers['grpc-status'];
        });
      }
      const response = Buffer.concat(await stream.toArray());
      if (status !== '0') throw new Error(`gRPC ${status}`);
      return decodeEtcdRangeValue(response);
    },
  };
}

function redisClient(address: string): KeyValueBenchClient {
  const { hostname, port } = new URL(`redis://${address}`);
  const socket = connect({ host: hostname, port: Number(port), noDelay: true });
  const lines = createInterface({ input: socket, crlfDelay: Infinity })[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string> => (await lines.next()).value ?? '-Connection closed';
  const reply = async (): Promise<string | undefined> => {
    const line = await nextLine();
    if (line.startsWith('-')) throw new Error(line);
    return /^\$\d/.test(line) ? nextLine() : undefined;
  };
  // Replies arrive in the order of the commands.
  let last = Promise.resolve<string | undefined>(undefined);
  return {
    [Symbol.dispose]: () => socket.destroy(),
    send(key, value) {
      socket.write(value === undefined ? `GET ${key}\r\n` : `SET ${key} ${value}\r\n`);
      last = last.then(reply);
      return last;
    },
  };
}
