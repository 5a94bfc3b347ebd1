import { expect } from 'vitest';
import type { BarbershopFixture, UserHeaders } from './stage.ts';

/** A request and its expected response. The body is JSON, or undefined if it is empty. */
export type HttpRequestTestCase = readonly [
  method: string,
  path: string,
  status: number,
  body: unknown,
  /** Sent as JSON unless it is text. */
  sent?: object | string,
];

export const errorBody = (detail: string) => ({ detail });
export const expectedForbiddenResponse = [403, errorBody('You are not allowed to do that.')] as const;
export const expectedNoTokenResponse = [401, errorBody('No auth. credentials provided.')] as const;
export const expectedBadTokenResponse = [401, errorBody('Invalid auth. credentials.')] as const;

/** Sends each request to the gateway under a service's prefix, and checks its response. */
export async function expectResponses(
  { shop }: Pick<BarbershopFixture, 'shop'>,
  prefix: '/authen' | '/chat',
  by: UserHeaders,
  rows: readonly HttpRequestTestCase[],
): Promise<void> {
  for (const [method, path, status, body, sent] of rows) {
    const told = await shop.ask(method, prefix + path, sent, by);
    const said = told.text === '' ? undefined : JSON.parse(told.text);
    expect([method, path, told.status, said]).toEqual([method, path, status, body]);
  }
}

/**
 * Returns the header sets of anonymous callers: no headers and, unless X-User is trusted (lab mode), a forged
 * identity.
 */
export function anonymousHeaders({ anna, isLab }: BarbershopFixture): readonly UserHeaders[] {
  return isLab ? [{}] : [{}, { 'x-user': String(anna.id), 'x-holdfast-identity': anna.token }];
}
