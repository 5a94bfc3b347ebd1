import { existsSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import type { FastifyInstance } from 'fastify';
import type { Clock, MessageRecord, TimedMessageEvent } from '../../../foundation/host/index.ts';
import type { ServiceContext } from '../define.ts';
import { internalPrefix } from '../paths.ts';

/** @internal GET streams the process's messages, as one `MessageStreamLine` of JSON in each line. */
export const messageStreamPath = `${internalPrefix}messages`;

/** @internal Names a file that exists while a page watches. */
export const watchedFileVariable = 'HOLDFAST_WATCHED_FILE';

/** @internal */
export type MessageStreamLine =
  /** The first line. With `isFromStart`, the stream has all messages since the process started. */
  | { readonly type: 'begun'; readonly atMs: number; readonly isFromStart: boolean }
  /** The last line of a process that still runs: it is stopping, or the reader has fallen behind. */
  | { readonly type: 'ended'; readonly atMs: number }
  | TimedMessageEvent;

const unreadBytesMax = 1024 * 1024;
const startEventsMax = 2_000;
const startRecordingMs = 20_000;
/** The longest delay with which a change of state is noted. */
const stateReadingMs = 50;

/** Adds the route of the message record, which exists only where faults are allowed. */
export function addMessageStreamRoute(app: FastifyInstance, context: ServiceContext): void {
  const { host, requireKey, onDrain } = context;
  const record = host.messages;
  if (record === undefined) return;

  record.track('faults', () => host.faults.list().map(({ fault }) => fault));
  const stopReadingFaults = host.faults.onChange(() => record.readStates());

  const takeStartEvents = recordStart(record, context);
  const endings = new Set<() => void>();
  onDrain(() => {
    stopReadingFaults();
    takeStartEvents();
    for (const end of endings) end();
  });

  app.get(messageStreamPath, { onRequest: requireKey, exposeHeadRoute: false }, (_request, reply) => {
    const response = reply.hijack().raw;
    if (response.destroyed) return;

    const end = streamMessages(record, response, takeStartEvents());
    const stopReading = keepReadingStates(record, host.clock);
    endings.add(end);
    response.once('close', () => {
      endings.delete(end);
      stopReading();
    });
  });
}

/** Returns the function that stops reading. */
function keepReadingStates(record: MessageRecord, clock: Clock): () => void {
  let timer = clock.setTimer(stateReadingMs, read);

  function read(): void {
    record.readStates();
    timer = clock.setTimer(stateReadingMs, read);
  }
  return () => timer.cancel();
}

/**
 * A process that starts while a page watches exchanges its most telling messages before the page can connect.
 * The returned function stops recording, and returns them once, unless they are incomplete.
 */
function recordStart(
  record: MessageRecord,
  { env, host }: ServiceContext,
): () => TimedMessageEvent[] | undefined {
  const watchedFile = env.variables[watchedFileVariable];
  if (watchedFile === undefined || !existsSync(watchedFile)) return () => undefined;

  let events: TimedMessageEvent[] | undefined = [];
  const unwatch = record.watch((event) => {
    events?.push(event);
    if (events?.length === startEventsMax) take();
  });
  const timer = host.clock.setTimer(startRecordingMs, take);

  function take(): TimedMessageEvent[] | undefined {
    const taken = events;
    events = undefined;
    unwatch();
    timer.cancel();
    return taken;
  }
  return take;
}

/** Returns the function that ends the stream. */
function streamMessages(
  record: MessageRecord,
  response: ServerResponse,
  startEvents: readonly TimedMessageEvent[] | undefined,
): () => void {
  const write = (line: MessageStreamLine): void => void response.write(`${JSON.stringify(line)}\n`);
  response.writeHead(200, { 'content-type': 'application/x-ndjson', connection: 'close' });
  const atMs = startEvents?.[0]?.atMs ?? record.nowMs();
  write({ type: 'begun', atMs, isFromStart: startEvents !== undefined });
  for (const event of startEvents ?? []) write(event);

  const unwatch = record.watch((event) => {
    write(event);
    if (response.writableLength > unreadBytesMax) end();
  });
  response.once('close', unwatch);

  function end(): void {
    if (response.writableEnded) return;
    unwatch();
    write({ type: 'ended', atMs: record.nowMs() });
    response.end();
  }
  return end;
}
