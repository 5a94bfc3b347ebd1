import { rawGetRequest, rawHttpHead, testHostHeaderLine } from './case.ts';
import { RawHttpTestConnection } from './connection.ts';

/** A complete request as the upstream received it. */
export interface ReceivedRequest {
  readonly method: string;
  readonly target: string;
  readonly body: string;
}

export interface ServerUnderTest {
  readonly port: number;
  /**
   * All requests that reached the upstream of the server under test, or that server itself if it has no
   * upstream.
   */
  readonly heard: ReceivedRequest[];
  stop(): Promise<void>;
}

export interface ObservedHttpOutcome {
  /** The statuses of all responses except that to the follow-up request. */
  readonly status: readonly number[];
  readonly interim: readonly number[];
  /** The fate of the follow-up request; `waits` if neither a response nor a close came. */
  readonly next: 'answered' | 'closed' | 'waits';
  readonly heard: readonly ReceivedRequest[];
}

let count = 0;

/**
 * Sends a raw request and pipelines a second one, which must get its own response or none. With several
 * parts, each is sent after the previous one has been read.
 */
export async function sendConformanceProbe(
  subject: ServerUnderTest,
  sent: string | readonly string[],
): Promise<ObservedHttpOutcome> {
  const heardBefore = subject.heard.length;
  const parts = typeof sent === 'string' ? [sent] : sent;
  const marker = `next-${++count}`;
  const isHead = parts.join('').startsWith('HEAD');
  const connection = await RawHttpTestConnection.open(subject.port, [isHead ? 'HEAD' : 'GET', 'GET']);
  for (const part of parts.slice(0, -1)) {
    connection.socket.write(part, 'latin1');
    await sendBarrierRequest(subject);
    if (connection.answers.messages.length > 0) break;
  }
  const following = rawHttpHead(`GET /probe/${marker} HTTP/1.1`, testHostHeaderLine);
  if (/^Connection: upgrade/im.test(parts.join(''))) {
    // Later bytes may belong to another protocol, so a client waits for the response first.
    connection.socket.write(`${parts.at(-1)}`, 'latin1');
    await connection.until(() => connection.answers.whole > 0);
    connection.socket.write(following);
  } else {
    connection.socket.write(parts.at(-1) + following, 'latin1');
  }
  await connection.until(() => connection.texts.at(-1)?.includes(marker) === true);
  const isAnswered = connection.texts.at(-1)?.includes(marker) === true;
  const status = connection.answers.messages.map(({ about }) => Number(about.status));
  const final = status.filter((each) => each >= 200);
  const next = isAnswered ? 'answered' : connection.isClosed ? 'closed' : 'waits';
  connection.socket.destroy();
  // Send one more request as a barrier: once it completes, everything that the server under test forwarded
  // has arrived.
  await sendBarrierRequest(subject);
  return {
    status: isAnswered ? final.slice(0, -1) : final,
    interim: status.filter((each) => each < 200),
    next,
    heard: subject.heard.slice(heardBefore).filter(({ target }) => !/next-|other-/.test(target)),
  };
}

/** Sends a request on another connection, whose response shows that the earlier input has been read. */
export async function sendBarrierRequest(subject: ServerUnderTest): Promise<void> {
  const name = `other-${++count}`;
  const other = await RawHttpTestConnection.open(subject.port, ['GET']);
  other.socket.write(rawGetRequest().replace('/probe', `/probe/${name}`));
  await other.until(() => other.answers.whole > 0);
  other.socket.destroy();
  const [answer] = other.answers.messages;
  if (answer?.body.includes(name) !== true)
    throw new Error(`${name} was answered: ${JSON.stringify(answer)}`);
}
