// Size limits, media types and errors for uploads, downloads and forms.

import type { FileTransferLimits } from '../contract.ts';

export const httpError = (statusCode: number, text: string): Error =>
  Object.assign(new Error(text), { statusCode, expose: true });

export const bodyTooLargeError = (bytesMax: number): Error =>
  httpError(413, `The body is too large: it may have ${bytesMax} bytes.`);

export const mediaTypeEssence = (type: string | undefined): string =>
  type?.split(';', 1)[0]?.trim().toLowerCase() || 'application/octet-stream';

export const allowsMediaType = ({ types = ['*/*'] }: FileTransferLimits, type: string): boolean =>
  types.some((each) => each === '*/*' || each === type || each === `${type.split('/', 1)[0]}/*`);

export async function* withByteLimit(
  chunks: AsyncIterable<Uint8Array | string> | Iterable<Uint8Array | string>,
  bytesMax: number,
  errorOf: (bytesMax: number) => Error,
  size?: number,
): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  for await (const chunk of chunks) {
    const data = typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
    bytes += data.length;
    if (bytes > (size ?? bytesMax)) throw errorOf(size ?? bytesMax);
    yield data;
  }

  if (bytes < (size ?? 0)) throw new Error(`The file has ${bytes} bytes, but its size is ${size}.`);
}
