import { fieldAt } from './protobuf.ts';

/** What a backend says in a response body: a google.rpc.Status, a partial success, or plain text. */
export interface Explanation {
  readonly message: string;
  /** Records that a partial success did not accept. */
  readonly rejected: number;
}

export function explanationOf(body: Buffer, contentType: string, isSuccess: boolean): Explanation {
  try {
    if (contentType.includes('protobuf')) {
      const message = fieldAt(body, isSuccess ? [1, 2] : [2]);
      return {
        message: typeof message === 'object' ? Buffer.from(message).toString() : '',
        rejected: isSuccess ? Number(fieldAt(body, [1, 1]) ?? 0) : 0,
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
