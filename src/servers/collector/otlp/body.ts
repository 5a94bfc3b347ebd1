import type { IncomingMessage } from 'node:http';
import { finished } from 'node:stream';

const bufferBytesMin = 64 * 1024;

/**
 * Reads a body. `hold` is called before each chunk is buffered, and can reject the request by throwing. All
 * chunks share one buffer: a client may send byte by byte, and one buffer per chunk would take a hundred
 * times the memory.
 */
export function readBody(request: IncomingMessage, hold: (bytes: number) => void): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    let buffer = Buffer.allocUnsafeSlow(bufferBytesMin);
    let length = 0;
    const onData = (chunk: Buffer): void => {
      try {
        hold(chunk.length);
      } catch (error) {
        request.off('data', onData);
        reject(error);
        return;
      }
      if (length + chunk.length > buffer.length) {
        const larger = Buffer.allocUnsafeSlow(Math.max(2 * buffer.length, length + chunk.length));
        buffer.copy(larger, 0, 0, length);
        buffer = larger;
      }
      chunk.copy(buffer, length);
      length += chunk.length;
    };
    request.on('data', onData);
    finished(request, { writable: false }, (error) => {
      if (error) reject(error);
      // Copies to an exact-size buffer, so that retaining the body retains no spare capacity.
      else resolve(Buffer.from(buffer.subarray(0, length)));
    });
  });
}
