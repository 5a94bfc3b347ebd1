import { protobufFieldAt } from './protobuf.ts';

/** What a backend says in a response body: a google.rpc.Status, a partial success, or plain text. */
export interface OtlpResponseDetails {
  readonly message: string;
  /** Records that a partial success did not accept. */
  readonly rejected: number;
}

export function parseOtlpResponse(
  body: Buffer,
  contentType: string,
  isSuccess: boolean,
): OtlpResponseDetails {
  try {
    if (contentType.includes('protobuf')) {
      const message = protobufFieldAt(body, isSuccess ? [1, 2] : [2]);
      return {
        message: typeof message === 'object' ? Buffer.from(message).toString() : '',
        rejected: isSuccess ? Number(protobufFieldAt(body, [1, 1]) ?? 0) : 0,
      };
    }
    if (isSuccess) {
      const { errorMessage = '', ...counts } = JSON.parse(body.toString()).partialSuccess ?? {};
      return { message: String(errorMessage), rejected: Number(Object.values(counts)[0] ?? 0) };
    }
  } catch {
    // The HTTP status decides the result, so an unparsable body is only shown as it is, or omitted.
  }
  return { message: isSuccess ? '' : body.toString(), rejected: 0 };
}
