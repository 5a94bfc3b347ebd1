import { parentPort, workerData } from 'node:worker_threads';
import { must } from '../../../foundation/std/index.ts';
import { serializeError, type ThreadReply, type ThreadRequest } from '../thread.ts';
import { TelemetryArchive } from './archive.ts';
import { type QueryRequest, queryHandlers, type UnreadableTelemetryFileNotice } from './thread.ts';

/** The reader thread, which keeps a long search from blocking ingestion and live tails. */
const channel = must(parentPort, 'a channel to the main thread');
const { folder } = workerData as { readonly folder: string };
const archive = new TelemetryArchive(folder, (startMs, error) => {
  const notice: UnreadableTelemetryFileNotice = { startMs, error };
  channel.postMessage({ notice });
});

channel.on('message', (request: ThreadRequest<QueryRequest> | 'end') => {
  if (request === 'end') {
    archive.close();
    channel.close();
    return;
  }
  const { id, input } = request;
  try {
    const run = queryHandlers[input.name] as (from: TelemetryArchive, query: unknown) => unknown;
    channel.postMessage({ id, value: run(archive, input.query) } satisfies ThreadReply);
  } catch (error) {
    channel.postMessage({ id, failure: serializeError(error) } satisfies ThreadReply);
  }
});
