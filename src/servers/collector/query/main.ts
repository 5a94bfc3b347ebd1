import { parentPort, workerData } from 'node:worker_threads';
import { must } from '../../../foundation/std/index.ts';
import { failureOf, type ThreadReply, type ThreadRequest } from '../thread.ts';
import { Archive } from './archive.ts';
import { type QueryNotice, type QueryRequest, queries } from './thread.ts';

/** The reader thread, which keeps a long search from blocking ingestion and live tails. */
const channel = must(parentPort, 'a channel to the main thread');
const { folder } = workerData as { readonly folder: string };
const archive = new Archive(folder, (startMs, error) => {
  const news: QueryNotice = { startMs, error };
  channel.postMessage({ news });
});

channel.on('message', (request: ThreadRequest<QueryRequest> | 'end') => {
  if (request === 'end') {
    archive.close();
    channel.close();
    return;
  }
  const { id, ask } = request;
  let reply: ThreadReply;
  try {
    const run = queries[ask.name] as (from: Archive, query: unknown) => unknown;
    reply = { id, value: run(archive, ask.query) };
  } catch (error) {
    reply = { id, failure: failureOf(error) };
  }
  channel.postMessage(reply);
});
