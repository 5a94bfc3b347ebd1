import { createInterface } from 'node:readline';
import { type CommandInvocation, commandError } from '../invocation.ts';

/** Throws unless the user agrees, by `--yes` or on a terminal. */
export async function confirm(warning: string, { options, out }: CommandInvocation): Promise<void> {
  if (options.yes) return;
  if (!process.stdin.isTTY) throw commandError(`${warning} Add --yes to confirm that.`);

  out.line(warning);
  out.write('Type yes to continue: ');
  const { value } = await createInterface({ input: process.stdin })[Symbol.asyncIterator]().next();
  if (value?.trim() !== 'yes') throw commandError('That was not confirmed.');
}
