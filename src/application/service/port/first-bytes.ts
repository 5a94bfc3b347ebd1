import type { Socket } from 'node:net';
import { ignore } from '../../../foundation/std/index.ts';
import { refusal } from '../errors.ts';
import type { ConnectionTrackerOptions } from './connections.ts';

export function startsWithBytes(bytes: Buffer, start: Uint8Array): boolean {
  return bytes.subarray(0, start.length).equals(start);
}

/** Reads from a new connection until its protocol is known, or until the header timeout expires. */
export function readUntilProtocolKnown(
  socket: Socket,
  needsMore: (bytes: Buffer) => boolean,
  { clock, limits, clientErrors }: ConnectionTrackerOptions,
  done: (bytes: Buffer | undefined) => void,
): void {
  let received: Buffer | undefined;
  const onData = (chunk: Buffer): void => {
    received = received === undefined ? chunk : Buffer.concat([received, chunk]);
    if (needsMore(received)) return;
    socket.pause();
    settle(received);
  };
  const onEnd = (): void => void socket.destroy();
  const onClose = (): void => settle(undefined);
  const settle = (bytes: Buffer | undefined): void => {
    timer.cancel();
    socket.off('data', onData).off('end', onEnd).off('error', ignore).off('close', onClose);
    done(bytes);
  };
  const timer = clock.setTimer(limits.headersTimeoutMs, () => {
    settle(undefined);
    // A connection that sent nothing gets no response, because browsers open such connections in advance.
    if (received === undefined) socket.destroy();
    else clientErrors.refuse(socket, refusal(408, 'The request did not arrive in time.'));
  });
  // An error means that the peer reset the connection; `close` follows.
  socket.on('data', onData).on('end', onEnd).on('error', ignore).on('close', onClose);
}
