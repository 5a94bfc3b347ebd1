import type { ServerHttp2Stream } from 'node:http2';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { create, type DescMessage, type DescMethod, fromBinary, toBinary } from '@bufbuild/protobuf';
import { HoldfastError } from '../../foundation/std/index.ts';
import { isCompression } from './compression.ts';
import { limits } from './limits.ts';
import type { ServerCall } from './server-call.ts';
import type { GrpcCall } from './service.ts';
import { compressedFrameOf, FrameReader } from './wire.ts';

export type GrpcStreamHandler = (input: unknown, call: GrpcCall) => AsyncIterable<object> | Promise<object>;

/** Serves a client-streaming, server-streaming or bidirectional call. Rejects with its handler's error. */
export async function serveGrpcStream(
  method: DescMethod,
  handler: GrpcStreamHandler,
  call: ServerCall,
): Promise<void> {
  const requests = messagesOf(call, method.input);
  const input = method.methodKind === 'server_streaming' ? await onlyOne(requests, call) : requests;
  if (call.ended) return;
  const result = handler(input, call);
  const responses = Symbol.asyncIterator in result ? result : one(result);
  const { stream } = call;
  for await (const response of responses) {
    if (call.ended || stream.destroyed) return;
    call.begin();
    const frame = compressedFrameOf(
      toBinary(method.output, create(method.output, response as Record<string, unknown>)),
      call.compression,
    );
    if (!stream.write(frame)) await whenWritable(stream);
  }
  call.finish();
}

/** Yields the request messages of a call. Throws `cancelled` if the request is cut off before its end. */
async function* messagesOf<I extends DescMessage>(call: ServerCall, desc: I): AsyncGenerator<object> {
  const { stream } = call;
  const reader = new FrameReader();
  reader.encoding = call.headers['grpc-encoding'];
  const isCompressed = isCompression(reader.encoding);
  try {
    // The stream stays open if the handler stops reading early, because the handler may still respond.
    for await (const chunk of stream.iterator({ destroyOnReturn: false })) {
      const step = isCompressed ? limits.compressedBytesPerTurn : chunk.length;
      for (let at = 0; at < chunk.length; at += step) {
        if (at > 0) await nextTurn();
        const messages = reader.push((chunk as Buffer).subarray(at, at + step));
        call.holds(reader.unfinishedBytes);
        for (const bytes of messages) yield parse(desc, bytes);
      }
    }
  } catch (error) {
    throw error instanceof HoldfastError ? error : brokenOff(error);
  }
  // Node's clients end a request just before they reset it, so wait one turn for a possible reset.
  await nextTurn();
  if (call.ended || stream.aborted || stream.rstCode !== 0) throw brokenOff(undefined);
  if (reader.unfinishedBytes > 0) {
    throw new HoldfastError('invalid_argument', 'The stream ended in the middle of a message.');
  }
}

function brokenOff(cause: unknown): HoldfastError {
  return new HoldfastError('cancelled', 'The caller aborted its stream.', { cause });
}

function parse(desc: DescMessage, bytes: Uint8Array): object {
  try {
    return fromBinary(desc, bytes);
  } catch (cause) {
    throw new HoldfastError('invalid_argument', `A message is not a valid ${desc.typeName}.`, { cause });
  }
}

async function onlyOne(requests: AsyncIterable<object>, call: ServerCall): Promise<object> {
  let found: object | undefined;
  for await (const request of requests) {
    if (found !== undefined) throw new HoldfastError('invalid_argument', 'This call takes one message.');
    found = request;
  }
  if (found === undefined) throw new HoldfastError('invalid_argument', 'This call takes one message.');
  call.received();
  return found;
}

async function* one(result: Promise<object>): AsyncGenerator<object> {
  yield await result;
}

/** Resolves when the stream is writable again or has closed. */
function whenWritable(stream: ServerHttp2Stream): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      stream.off('drain', done);
      stream.off('close', done);
      resolve();
    };
    stream.on('drain', done);
    stream.on('close', done);
  });
}
