import { expect } from 'vitest';
import type { Address, Listener } from '../network.ts';
import type { NetworkStage } from './network-stage.ts';
import { ConnectionRecorder } from './transcript.ts';

/** Starts a listener. The result's `accepted` collects the server's end of each connection. */
export async function startRecordingListener(
  stage: NetworkStage,
  options: { readonly port?: number; readonly onAccept?: (end: ConnectionRecorder) => void } = {},
): Promise<{ readonly listener: Listener; readonly accepted: ConnectionRecorder[] }> {
  const accepted: ConnectionRecorder[] = [];
  let listener: Listener | undefined;
  let returned = false;
  stage.server.listen(
    { host: stage.host, port: options.port ?? 0 },
    (connection) => {
      const end = new ConnectionRecorder({ accepted: true });
      end.connection = connection;
      accepted.push(end);
      end.call(() => options.onAccept?.(end));
      return end;
    },
    (outcome) => {
      expect(returned, 'ready comes after listen has returned').toBe(true);
      expect(listener, 'ready comes once').toBeUndefined();
      if (!outcome.ok) throw new Error(`Cannot listen: ${outcome.failure.message}`);
      listener = outcome.listener;
    },
  );
  returned = true;
  await stage.until(() => listener !== undefined, 'it listens');
  return { listener: listener as unknown as Listener, accepted };
}

export function openRecordedConnection(stage: NetworkStage, address: Address): ConnectionRecorder {
  const end = new ConnectionRecorder({ accepted: false });
  end.connection = end.call(() => stage.client.connect(address, end));
  return end;
}

export interface ConnectionPair {
  readonly client: ConnectionRecorder;
  readonly server: ConnectionRecorder;
  readonly listener: Listener;
}

/** Returns a connection that is established on both sides. */
export async function openConnectionPair(
  stage: NetworkStage,
  onAccept?: (end: ConnectionRecorder) => void,
): Promise<ConnectionPair> {
  const { listener, accepted } = await startRecordingListener(
    stage,
    onAccept === undefined ? {} : { onAccept },
  );
  const client = openRecordedConnection(stage, listener.address);
  await stage.until(() => client.has('opened') && accepted.length > 0, 'the connection stands');
  return { client, server: accepted[0] as ConnectionRecorder, listener };
}

/** Ends both sides and waits until they are closed. */
export async function closeConnectionPair(
  stage: NetworkStage,
  { client, server, listener }: ConnectionPair,
): Promise<void> {
  client.do((connection) => connection.end());
  server.do((connection) => connection.end());
  await stage.until(() => client.closes && server.closes, 'both sides are closed');
  listener.close();
}

/** Returns bytes whose values depend on their position in the stream. */
export function testPatternBytes(length: number, salt: number): Uint8Array {
  const bytes = new Uint8Array(length);
  let state = salt + 1;
  for (let index = 0; index < length; index++) {
    state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0;
    bytes[index] = state >>> 16;
  }
  return bytes;
}

/** Writes all of `bytes` in pieces, waiting for `drained` when necessary, and optionally ends the stream. */
export function writeAllWithBackpressure(
  end: ConnectionRecorder,
  bytes: Uint8Array,
  options: { readonly pieceBytes: number; readonly end: boolean },
): void {
  let written = 0;
  const go = (): void => {
    while (written < bytes.byteLength) {
      const piece = bytes.subarray(written, written + options.pieceBytes);
      written += piece.byteLength;
      if (!end.do((connection) => connection.write(piece))) return;
    }
    end.on.drained = () => {};
    if (options.end) end.do((connection) => connection.end());
  };
  end.on.drained = go;
  go();
}

export function expectEqualBytes(actual: Uint8Array, expected: Uint8Array): void {
  expect(actual.byteLength).toBe(expected.byteLength);
  expect(Buffer.compare(actual, expected)).toBe(0);
}
