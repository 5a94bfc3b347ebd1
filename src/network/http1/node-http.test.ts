import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { duplexPair } from 'node:stream';
import { expect, it } from 'vitest';
import { Prng } from '../../foundation/std/index.ts';
import { parseHttpChunks } from './testing/messages.ts';
import { fuzzedHttpMessages } from './testing/mutated.ts';

interface Seen {
  readonly method: string | undefined;
  readonly target: string | undefined;
  body: string;
}

/** Parses the bytes with node:http, which is the parser that services use. */
async function seenByNode(text: string): Promise<Seen[]> {
  const seen: Seen[] = [];
  const take = (request: IncomingMessage, response: ServerResponse): void => {
    const one: Seen = { method: request.method, target: request.url, body: '' };
    request.setEncoding('latin1');
    request.on('data', (data: string) => {
      one.body += data;
    });
    request.on('end', () => {
      seen.push(one);
      response.end();
    });
  };
  const server = createServer({ requireHostHeader: false }, take);
  // Without this listener, node:http responds to an unknown Expect header itself.
  server.on('checkExpectation', take);
  const [ours, theirs] = duplexPair();
  server.emit('connection', theirs);
  ours.resume();
  ours.end(text, 'latin1');
  await once(ours, 'close');
  return seen;
}

it('node:http parses accepted requests identically or rejects them', async () => {
  let compared = 0;
  for (let seed = 1; seed <= 400; seed++) {
    const text = fuzzedHttpMessages(new Prng(seed), 'requests');
    const { messages, isBetween } = parseHttpChunks([Buffer.from(text, 'latin1')]);
    if (!isBetween) continue;
    const ours = messages.map(({ about, body }) => ({ method: about.method, target: about.target, body }));
    const theirs = await seenByNode(text);
    expect({ seed, text, seen: theirs }).toEqual({ seed, text, seen: ours.slice(0, theirs.length) });
    compared += theirs.length;
  }
  expect(compared).toBeGreaterThan(100);
});
