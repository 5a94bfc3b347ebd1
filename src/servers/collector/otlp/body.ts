import type { IncomingMessage } from 'node:http';
import { finished } from 'node:stream';

const roomBytesMin = 64 * 1024;

/**
 * Reads a body. `hold` is called before each chunk is kept, and rejects the rest by throwing. All chunks
 * share one buffer: a client may send byte by byte, and a buffer each would take a hundred times the memory.
 */
export function readBody(request: IncomingMessage, hold: (bytes: number) => void): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    let room = Buffer.allocUnsafeSlow(roomBytesMin);
    let length = 0;
    const onData = (piece: Buffer): void => {
      try {
        hold(piece.length);
      } catch (error) {
        request.off('data', onData);
        reject(error);
        return;
      }
      if (length + piece.length > room.length) {
        const larger = Buffer.allocUnsafeSlow(Math.max(2 * room.length, length + piece.length));
        room.copy(larger, 0, 0, length);
        room = larger;
      }
      piece.copy(room, length);
      length += piece.length;
    };
    request.on('data', onData);
    finished(request, { writable: false }, (error) => {
      if (error) reject(error);
      // Copies to an exact-size buffer, so that retaining the body retains no spare capacity.
      else resolve(Buffer.from(room.subarray(0, length)));
    });
  });
}
