import { create, type DescMethodUnary, fromBinary, toBinary } from '@bufbuild/protobuf';
import { HoldfastError, must } from '../../foundation/std/index.ts';
import type { ServerCall } from './server-call.ts';
import type { GrpcCall } from './service.ts';
import { compressedFrameOf, FrameReader } from './wire.ts';

export type GrpcUnaryHandler = (request: unknown, call: GrpcCall) => unknown;

/** Reads exactly one message, followed by the end of the stream. */
export function readSingleGrpcMessage(call: ServerCall, take: (message: Buffer) => void): void {
  const { stream } = call;
  const reader = new FrameReader();
  reader.encoding = call.headers['grpc-encoding'];
  let message: Buffer | undefined;
  let wireBytes = 0;
  stream.on('data', (chunk: Buffer) => {
    if (call.ended) return;
    wireBytes += chunk.length;
    try {
      for (const next of reader.push(chunk)) {
        if (message !== undefined)
          throw new HoldfastError('invalid_argument', 'A unary call takes one message.');
        message = next;
      }
      call.holds(reader.unfinishedBytes + (message?.length ?? 0));
    } catch (error) {
      call.fail(error);
    }
  });
  stream.on('end', () => {
    if (call.ended || stream.aborted) return;
    call.received();
    // The bytes added by decompression count towards the call's memory until it ends, because they cost the
    // sender no bandwidth.
    call.holds(Math.max(0, (message?.length ?? 0) - wireBytes));
    if (message !== undefined && reader.unfinishedBytes === 0) take(message);
    else call.fail(new HoldfastError('invalid_argument', 'The call ended in the middle of its message.'));
  });
}

export function serveGrpcUnaryCall(
  method: DescMethodUnary,
  handler: GrpcUnaryHandler,
  bytes: Buffer,
  call: ServerCall,
): void {
  // The call may have ended while it was queued.
  if (call.ended) return;
  const reply = (result: unknown): void => {
    const { output } = method;
    const message = create(output, must(result, 'the response') as Record<string, unknown>);
    call.finish(compressedFrameOf(toBinary(output, message), call.compression));
  };
  const fail = (error: unknown): void => call.fail(error);
  try {
    const result = handler(parse(method, bytes), call);
    if (result instanceof Promise) result.then(reply).catch(fail);
    else reply(result);
  } catch (error) {
    fail(error);
  }
}

function parse(method: DescMethodUnary, bytes: Buffer): unknown {
  try {
    return fromBinary(method.input, bytes);
  } catch (cause) {
    throw new HoldfastError('invalid_argument', `The message is not a valid ${method.input.typeName}.`, {
      cause,
    });
  }
}
