import type { ControlActionResponse, ProcessAction } from '../../../../operations/control/index.ts';
import { observableValue } from './cell.ts';
import { requestConsole } from './request.ts';

export interface ActionNotice {
  readonly text: string;
  readonly isBad: boolean;
}

/** The outcome of the last action. */
export const actionNotice = observableValue<ActionNotice | undefined>(undefined);

/** Counts the actions that succeeded. Polled data is reloaded after each. */
export const actionCount = observableValue(0);

/** Sends an action, and shows `confirmation` or the failure as the notice. A failure yields undefined. */
export async function postAction<Body>(
  path: string,
  body = {},
  confirmation?: string,
): Promise<Body | undefined> {
  try {
    const response = await requestConsole<Body>(path, body);
    if (confirmation !== undefined) actionNotice.set({ text: confirmation, isBad: false });
    actionCount.set(actionCount.get() + 1);
    return response;
  } catch (error) {
    actionNotice.set({ text: (error as Error).message, isBad: true });
    return undefined;
  }
}

export async function runProcessAction(action: ProcessAction, name: string): Promise<void> {
  const { results } =
    (await postAction<ControlActionResponse>('/api/act', { action, names: [name] })) ?? {};
  if (results === undefined) return;
  actionNotice.set({
    text: results.map(({ text }) => text).join(' '),
    isBad: results.some(({ ok }) => !ok),
  });
}
