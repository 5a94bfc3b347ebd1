import type { ControlActionResponse, ProcessAction } from '../../../../operations/control/index.ts';
import { observableValue } from './cell.ts';
import { ConsoleApiError, fetchConsoleApi } from './request.ts';

export interface ActionResultNotice {
  readonly text: string;
  readonly isBad: boolean;
}

/** The outcome of the last action. */
export const lastActionNotice = observableValue<ActionResultNotice | undefined>(undefined);

/** Counts the actions that succeeded. Polled data is reloaded after each. */
export const succeededActionCount = observableValue(0);

/**
 * Posts an action to the console server, and shows `confirmation` or the error message as a notification.
 * An error whose code is in `handlers` goes there instead. Resolves to undefined on failure.
 */
export async function postConsoleAction<Body>(
  path: string,
  body = {},
  confirmation?: string,
  handlers: Readonly<Record<string, (message: string) => void>> = {},
): Promise<Body | undefined> {
  try {
    const response = await fetchConsoleApi<Body>(path, body);
    // This also removes the notice of an earlier refusal.
    lastActionNotice.set(confirmation === undefined ? undefined : { text: confirmation, isBad: false });
    succeededActionCount.set(succeededActionCount.get() + 1);
    return response;
  } catch (error) {
    const { message } = error as Error;
    const handle = error instanceof ConsoleApiError ? handlers[error.code] : undefined;
    if (handle === undefined) lastActionNotice.set({ text: message, isBad: true });
    else handle(message);
    return undefined;
  }
}

export async function runProcessAction(action: ProcessAction, name: string): Promise<void> {
  const { results } =
    (await postConsoleAction<ControlActionResponse>('/api/act', { action, names: [name] })) ?? {};
  if (results === undefined) return;
  lastActionNotice.set({
    text: results.map(({ text }) => text).join(' '),
    isBad: results.some(({ ok }) => !ok),
  });
}
