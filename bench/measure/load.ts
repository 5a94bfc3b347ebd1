import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';

/**
 * Runs a load program. It must print the line `measuring` when its warm-up ends, and its result as JSON at
 * the end. Its own messages go to stderr.
 */
export async function runLoadGeneratorProgram<Result>(
  program: string,
  words: readonly string[],
  measuring: () => void = () => undefined,
  env: Readonly<Record<string, string>> = {},
): Promise<Result> {
  const child = spawn(program, words, {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const ended = once(child, 'close');
  const complaints: string[] = [];
  child.stderr.on('data', (data: Buffer) => complaints.push(data.toString()));
  let last = '';
  for await (const line of createInterface({ input: child.stdout })) {
    if (line === 'measuring') measuring();
    last = line;
  }
  const [code] = (await ended) as [number | null];
  if (code !== 0) throw new Error(`load ${words.join(' ')}: ${complaints.join('').trim()}`);
  return JSON.parse(last) as Result;
}
