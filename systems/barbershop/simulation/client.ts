import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { createClient, HoldfastError } from 'holdfast/client';
import { BookingApi } from '../contracts/booking.ts';

const attemptsMax = 100;

/** A typed client of booking that sends each request until it gets a definite response. */
export function persistentBookingClient(baseUrl: string, token?: string) {
  let cookie = '';

  async function send(url: string, init: RequestInit): Promise<Response> {
    for (let attempt = 1; attempt < attemptsMax; attempt++) {
      const headers = { ...Object.fromEntries(new Headers(init.headers)), ...(cookie && { cookie }) };
      const response = await receiveWhole(url, { ...init, headers }).catch(() => undefined);
      cookie = response?.headers.get('set-cookie')?.split(';')[0] ?? cookie;
      assert.notEqual(response?.status, 500, `${init.method} ${url} got status 500.`);
      if (response !== undefined && response.status < 500) return response;
      await sleep(500);
    }
    assert.fail(`${init.method} ${url} kept failing.`);
  }
  return createClient(BookingApi, {
    baseUrl,
    fetch: send,
    headers: token ? { authorization: `Bearer ${token}` } : {},
  });
}

export type PersistentBookingClient = ReturnType<typeof persistentBookingClient>;

async function receiveWhole(url: string, init: RequestInit): Promise<Response> {
  const response = await fetch(url, { ...init, signal: AbortSignal.timeout(15_000) });
  if (response.headers.get('content-type')?.startsWith('text/event-stream')) return response;
  return new Response((await response.text()) || null, response);
}

/** Ignores a refusal: the request may have lost a race, or an earlier attempt may have succeeded. */
export const unlessRefused = <Value>(request: Promise<Value>): Promise<Value | undefined> =>
  request.catch((error: unknown) => {
    if (error instanceof HoldfastError && [400, 404, 409, 429].includes(error.httpStatus)) return undefined;
    throw error;
  });
