import type { Socket } from 'node:net';
import type { Prng } from '../../../../foundation/std/index.ts';
import { RawHttpTestConnection } from '../../conformance/testing/connection.ts';
import { spawnTestGatewayProcess } from '../../testing/gateway-process.ts';

/** A fuzzer that sends different traffic through the gateway for each seed. */
export interface FuzzTarget {
  /** The address of the upstream behind the gateway. */
  readonly upstream: string;
  /** Runs one case. Throws a `FuzzFailure` if a check fails. */
  run(gatewayPort: number, seed: number): Promise<void>;
  stop(): void;
}

export class FuzzFailure extends Error {
  constructor(what: string, seen: Readonly<Record<string, unknown>>) {
    super(`${what}\n${JSON.stringify(seen, undefined, 2)}`);
  }
}

export interface FuzzOptions {
  /** The seed of the first case. Each further case increments it. */
  readonly seed: number;
  readonly goesOn: (cases: number) => boolean;
}

/** Runs cases in sequence against a new gateway. Resolves to the number of cases. */
export async function runGatewayFuzzer(fuzz: FuzzTarget, { seed, goesOn }: FuzzOptions): Promise<number> {
  const routes = ['/up', '/probe'].map((prefix) => ({ prefix, service: 'up' }));
  // The client detects hangs. The gateway's timeout is longer, so that a busy machine causes no failure.
  const defaults = { rateLimit: false, timeoutMs: 30_000 } as const;
  const gateway = spawnTestGatewayProcess(fuzz.upstream, { routes, defaults });
  await gateway.start();
  try {
    const { pid } = gateway;
    let cases = 0;
    for (; goesOn(cases); cases += 1) {
      // The log lines about invalid responses are not needed.
      gateway.lines.splice(0, Math.max(0, gateway.lines.length - 10));
      await fuzz.run(gateway.port, seed + cases).catch((cause: unknown) => {
        const log = gateway.lines.join('\n');
        throw new Error(`Fails with SEED=${seed + cases}; the gateway's log:\n${log}`, { cause });
      });
    }
    if (gateway.pid !== pid) throw new Error('The gateway was started again.');
    return cases;
  } finally {
    await gateway.kill();
    fuzz.stop();
  }
}

/**
 * Sends another client's request over the most recently used upstream connection. It must get its own
 * response, whatever that connection carried before.
 */
export async function expectNoResponseDesync(port: number, name: string): Promise<void> {
  const client = await RawHttpTestConnection.open(port, ['GET']);
  client.socket.write(`GET /up/${name} HTTP/1.1\r\nHost: a\r\n\r\n`);
  await client.until(() => client.answers.whole > 0);
  client.socket.destroy();
  const [answer] = client.answers.messages;
  if (answer?.about.status !== 200 || !answer.body.includes(`/${name}`)) {
    throw new FuzzFailure(`the request after it, ${name}, did not get its answer`, { answer });
  }
}

export function desyncCheckResponse(target: string): string {
  return `HTTP/1.1 200 OK\r\nContent-Length: ${target.length}\r\n\r\n${target}`;
}

/** Some clients send a request in many parts. */
export async function writeToSocketInRandomChunks(prng: Prng, socket: Socket, text: string): Promise<void> {
  const bytes = Buffer.from(text, 'latin1');
  const lengthMax = prng.chance(0.7) ? bytes.length : 1 + prng.below(60);
  for (let at = 0; at < bytes.length && !socket.destroyed;) {
    const end = lengthMax === bytes.length ? bytes.length : at + 1 + prng.below(lengthMax);
    socket.write(bytes.subarray(at, end));
    at = end;
    if (at < bytes.length) await new Promise((resolve) => setImmediate(resolve));
  }
}
