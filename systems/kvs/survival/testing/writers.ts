import net from 'node:net';
import { setTimeout as pass } from 'node:timers/promises';
import { type ServiceResponse, until } from 'holdfast/service/testing';
import type { KvsInstanceProcess } from '../../testing/instance.ts';
import { limits } from './limits.ts';

const againMs = 20;
const pageKeys = 1_000;
/** One in this many of the acknowledged keys is also read back. */
const readEvery = 25;

/**
 * Many connections that write unique keys as fast as responses arrive, and remember which writes were
 * acknowledged. They use little CPU, so that the replicas are the bottleneck.
 */
export class ConcurrentWriters {
  readonly #replicas: readonly KvsInstanceProcess[];
  readonly #acknowledged: string[] = [];
  readonly #writers: readonly Promise<void>[];
  readonly #sockets = new Set<net.Socket>();
  #isOver = false;

  constructor(replicas: readonly KvsInstanceProcess[], connections: number) {
    this.#replicas = replicas;
    this.#writers = Array.from({ length: connections }, (_, number) => this.#run(number));
  }

  get acknowledged(): number {
    return this.#acknowledged.length;
  }

  /** Waits for this many more acknowledged writes, and resolves to their rate per second. */
  async more(writes: number): Promise<number> {
    const before = this.acknowledged;
    const beforeMs = performance.now();
    const isThere = async (): Promise<boolean> => this.acknowledged >= before + writes;
    await until(isThere, `${writes} more writes`, limits.waitMs);
    return ((this.acknowledged - before) * 1_000) / (performance.now() - beforeMs);
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all(this.#writers);
  }

  /** Returns the acknowledged keys that a replica lacks. */
  async missingAt(replica: KvsInstanceProcess): Promise<readonly string[]> {
    const there = await keysOf(replica);
    const missing = this.#acknowledged.filter((key) => !there.has(key));
    for (let at = 0; at < this.#acknowledged.length; at += readEvery) {
      const key = this.#acknowledged[at] as string;
      const told: ServiceResponse = await replica.ask('GET', `/kvs/${key}`);
      if (told.body.value !== key) missing.push(`${key}: ${told.text}`);
    }
    return missing;
  }

  async #run(number: number): Promise<void> {
    const { port } = this.#replicas[number % this.#replicas.length] as KvsInstanceProcess;
    for (let life = 0; !this.#isOver; life++) {
      await this.#write(port, `w${number}.${life}`);
      await pass(againMs);
    }
  }

  /** Writes over one connection until it breaks. */
  #write(port: number, name: string): Promise<void> {
    return new Promise((done) => {
      const socket = net.connect({ port, host: '127.0.0.1', noDelay: true });
      this.#sockets.add(socket);
      let count = 0;
      const next = (): void => {
        const key = `${name}.${++count}`;
        const body = `{"value":"${key}"}`;
        socket.write(
          `PUT /kvs/${key} HTTP/1.1\r\nHost: kvs\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
        );
      };
      let heard = '';
      socket.setEncoding('latin1');
      socket.on('connect', next);
      socket.on('data', (text: string) => {
        heard += text;
        // Every complete response ends with these characters, because the causal token is the last member of
        // its JSON body.
        if (!heard.endsWith('"}')) return;
        if (heard.startsWith('HTTP/1.1 201 ')) this.#acknowledged.push(`${name}.${count}`);
        heard = '';
        next();
      });
      socket.on('error', () => {});
      socket.on('close', () => {
        this.#sockets.delete(socket);
        done();
      });
    });
  }
}

async function keysOf(replica: KvsInstanceProcess): Promise<ReadonlySet<string>> {
  const keys = new Set<string>();
  let after: string | null = null;
  do {
    const from: string = after === null ? '' : `&after=${encodeURIComponent(after)}`;
    const { body }: ServiceResponse = await replica.ask('GET', `/kvs?limit=${pageKeys}${from}`);
    for (const key of body.keys as readonly string[]) keys.add(key);
    after = body.next as string | null;
  } while (after !== null);
  return keys;
}
