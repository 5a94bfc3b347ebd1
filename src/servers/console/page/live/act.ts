import type { Action, ActResponse } from '../../../../operations/control/index.ts';
import { cell } from './cell.ts';
import { request } from './request.ts';

export interface Notice {
  readonly text: string;
  readonly isBad: boolean;
}

/** The outcome of the last action. */
export const notice = cell<Notice | undefined>(undefined);

export async function act(action: Action, name: string): Promise<void> {
  await showOutcome(async () => {
    const { results } = await request<ActResponse>('/api/act', { action, names: [name] });
    const bad = results.filter(({ ok }) => !ok);
    const text = results.map((result) => result.text).join(' ');
    notice.set({ text, isBad: bad.length > 0 });
  });
}

/** Runs the work, and shows a failure as the notice. */
export async function showOutcome(work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    notice.set({ text: (error as Error).message, isBad: true });
  }
}
