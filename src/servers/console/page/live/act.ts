import type { Action, ActResponse } from '../../../../operations/control/index.ts';
import { cell } from './cell.ts';
import { request } from './request.ts';

export interface Notice {
  readonly text: string;
  readonly isBad: boolean;
}

/** The outcome of the last action. */
export const notice = cell<Notice | undefined>(undefined);

/** Counts the actions that succeeded. Polled data is reloaded after each. */
export const actionCount = cell(0);

/** Sends an action, and shows `confirmation` or the failure as the notice. A failure yields undefined. */
export async function post<Body>(
  path: string,
  body = {},
  confirmation?: string,
): Promise<Body | undefined> {
  try {
    const response = await request<Body>(path, body);
    if (confirmation !== undefined) notice.set({ text: confirmation, isBad: false });
    actionCount.set(actionCount.get() + 1);
    return response;
  } catch (error) {
    notice.set({ text: (error as Error).message, isBad: true });
    return undefined;
  }
}

export async function act(action: Action, name: string): Promise<void> {
  const { results } = (await post<ActResponse>('/api/act', { action, names: [name] })) ?? {};
  if (results === undefined) return;
  notice.set({ text: results.map(({ text }) => text).join(' '), isBad: results.some(({ ok }) => !ok) });
}
