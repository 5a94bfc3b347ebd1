import { lookup } from 'node:dns';
import { once } from 'node:events';
import { get as getByHttp, type IncomingMessage } from 'node:http';
import { get as getByHttps } from 'node:https';
import type { LookupFunction } from 'node:net';
import { unescape as decodeLeniently } from 'node:querystring';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { limits } from '../limits.ts';
import { judgeAddress, publicAmong, urlsOfAddress } from './address-guard.ts';
import { CalendarError } from './errors.ts';

const redirectStatuses = [301, 302, 303, 307, 308];
const unpackedChunkBytes = 256 * 1024;
const goneStatuses = [401, 403, 404, 410];
const headers = {
  accept: 'text/calendar, */*',
  'accept-encoding': 'gzip',
  // Microsoft 365 is reported to refuse a name that looks like no browser's. This one was not tried there.
  'user-agent':
    'Mozilla/5.0 (compatible; Holdfast barbershop) AppleWebKit/537.36 Chrome/140.0.0.0 Safari/537.36',
};

/** Fetches a calendar's file. Rejects with a `CalendarError`, also if `signal` ends it. */
export async function downloadCalendar(
  address: string,
  listedHosts: readonly string[],
  signal: AbortSignal,
): Promise<Blob> {
  try {
    const [url, fallback] = urlsOfAddress(address, listedHosts);
    if (url === undefined) throw new CalendarError('calendar_bad_address');

    const response = await openFollowingRedirects(url, listedHosts, signal).catch((error: unknown) => {
      if (fallback === undefined || error instanceof CalendarError) throw error;
      return openFollowingRedirects(fallback, listedHosts, signal);
    });
    return await readBody(response);
  } catch (error) {
    if (error instanceof CalendarError) throw error;
    if (signal.aborted) throw new CalendarError('calendar_too_slow', limits.calendarTimeoutMs / 1_000);
    // The error's message may have the address.
    throw new CalendarError('calendar_unreachable', (error as NodeJS.ErrnoException).code ?? 'EPROTO');
  }
}

async function openFollowingRedirects(
  first: URL,
  listedHosts: readonly string[],
  signal: AbortSignal,
): Promise<IncomingMessage> {
  let url = first;
  for (let count = 0; count <= limits.calendarRedirectsMax; count++) {
    const response = await open(url, listedHosts, signal);
    const { statusCode: status = 0, headers } = response;
    if (status === 200) return response;

    response.destroy();
    if (!redirectStatuses.includes(status) || headers.location === undefined)
      throw new CalendarError(goneStatuses.includes(status) ? 'calendar_gone' : 'calendar_status', status);
    url = redirectedUrlOf(headers.location, url);
  }
  throw new CalendarError('calendar_redirects', limits.calendarRedirectsMax);
}

/** The login goes along within its origin, and to no other. */
function redirectedUrlOf(location: string, from: URL): URL {
  const url = new URL(location, from);
  if (url.origin === from.origin && url.username === '') {
    url.username = from.username;
    url.password = from.password;
  }
  return url;
}

async function open(
  url: URL,
  listedHosts: readonly string[],
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const verdict = judgeAddress(url, listedHosts);
  if (verdict === 'refused') throw new CalendarError('calendar_not_public');

  // Without a shared agent there is no proxy and no reused socket, so each request passes the lookup.
  const options = {
    agent: false,
    headers,
    signal,
    ...(verdict === 'public-only' && { lookup: lookupPublic }),
  };
  const request = (url.protocol === 'https:' ? getByHttps : getByHttp)(withEncodedLogin(url), options);
  // A later failure also ends the response, which reports it.
  request.on('error', () => {});
  return (await once(request, 'response'))[0];
}

/** Node throws on a login with a bare `%`, which the URL Standard takes literally. */
function withEncodedLogin(url: URL): URL {
  const encoded = new URL(url);
  for (const part of ['username', 'password'] as const)
    encoded[part] = encodeURIComponent(decodeLeniently(url[part]));
  return encoded;
}

/** The socket connects to the very addresses that were checked, so a name cannot change in between. */
const lookupPublic: LookupFunction = (hostname, options, callback) =>
  lookup(hostname, { ...options, all: true }, (error, found) => {
    if (error !== null) return callback(error, []);

    const allowed = publicAmong(found);
    const [first] = allowed;
    if (first === undefined) return callback(new CalendarError('calendar_not_public'), []);
    return options.all ? callback(null, allowed) : callback(null, first.address, first.family);
  });

/** The limit applies to the unpacked bytes. */
async function readBody(response: IncomingMessage): Promise<Blob> {
  const parts: Buffer<ArrayBuffer>[] = [];
  let bytes = 0;

  async function collect(chunks: AsyncIterable<Buffer<ArrayBuffer>>): Promise<void> {
    for await (const chunk of chunks) {
      bytes += chunk.length;
      if (bytes > limits.calendarBytesMax) return;
      parts.push(chunk);
    }
  }

  const isPacked = response.headers['content-encoding'] === 'gzip';
  try {
    await (isPacked
      ? pipeline(response, createGunzip({ chunkSize: unpackedChunkBytes }), collect)
      : pipeline(response, collect));
  } catch (error) {
    if (bytes <= limits.calendarBytesMax) throw error;
  }
  if (bytes > limits.calendarBytesMax)
    throw new CalendarError('calendar_too_large', limits.calendarBytesMax / 1_000_000);
  return new Blob(parts);
}
