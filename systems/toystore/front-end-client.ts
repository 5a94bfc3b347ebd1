// How the store's commands call its front end, and report a failure.

import type { CommandContext } from 'holdfast/topology';

/** A purchase may wait up to 10 s for the order service to elect a new leader. */
const requestMs = 15_000;

export interface FrontEndOutcome<Data> {
  /** Absent if no readable response has arrived. */
  readonly status?: number;
  /** Present after a success. */
  readonly data?: Data | undefined;
  /** The front end's message, or the error if the request failed. */
  readonly reason?: string | undefined;
}

export async function askFrontEnd<Data>(
  context: CommandContext,
  path: string,
  request: RequestInit = {},
): Promise<FrontEndOutcome<Data>> {
  const address = context.addressOf('toystore');
  try {
    const response = await fetch(address + path, { ...request, signal: AbortSignal.timeout(requestMs) });
    const { data, error } = (await response.json()) as { data?: Data; error?: { message: string } };
    return { status: response.status, data, reason: error?.message };
  } catch (error) {
    const { message, cause } = error as Error & { readonly cause?: { readonly code?: string } };
    return { reason: cause?.code ?? message };
  }
}

export function describeFailure(
  context: CommandContext,
  { status, reason }: FrontEndOutcome<unknown>,
): string {
  if (status !== undefined) return `${reason ?? 'no reason given'} (${status})`;

  const hint = context.running ? '' : ' Nothing runs: start it with `npx holdfast up`.';
  return `${context.addressOf('toystore')} cannot be reached (${reason}).${hint}`;
}

export function misused(context: CommandContext, usage: string): number {
  context.complain(`Usage: npx holdfast toystore ${usage}`);
  return 2;
}
