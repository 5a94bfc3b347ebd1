import { parentPort, workerData } from 'node:worker_threads';
import { must } from '../../../foundation/std/index.ts';
import { serializeError, type WorkerThreadReply, type WorkerThreadRequest } from '../thread.ts';
import { TelemetryFileSetReader } from './archive.ts';
import {
  type TelemetryQueryRequest,
  telemetryQueryHandlers,
  type UnreadableTelemetryFileNotice,
} from './thread.ts';

/** The reader thread, which keeps a long search from blocking ingestion and live tails. */
const channel = must(parentPort, 'a channel to the main thread');
const { folder } = workerData as { readonly folder: string };
const archive = new TelemetryFileSetReader(folder, (startMs, error) => {
  const notice: UnreadableTelemetryFileNotice = { startMs, error };
  channel.postMessage({ notice });
});

channel.on('message', (request: WorkerThreadRequest<TelemetryQueryRequest> | 'end') => {
  if (request === 'end') {
    archive.close();
    channel.close();
    return;
  }
  const { id, input } = request;
  try {
    const run = telemetryQueryHandlers[input.name] as (
      from: TelemetryFileSetReader,
      query: unknown,
    ) => unknown;
    channel.postMessage({ id, value: run(archive, input.query) } satisfies WorkerThreadReply);
  } catch (error) {
    channel.postMessage({ id, failure: serializeError(error) } satisfies WorkerThreadReply);
  }
});
