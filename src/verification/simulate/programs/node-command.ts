import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { limits } from './limits.ts';

/** One invocation of Node within a shell command. */
export interface NodeCommand {
  readonly env: Readonly<Record<string, string>>;
  /** Node's options, the script, and the script's arguments. */
  readonly args: readonly string[];
}

const word = /&&|(?:"[^"]*"|'[^']*'|[^\s"'&])+/g;
/** Characters that make it impossible to tell what a command runs without executing a shell. */
const shellSyntax = /[$`|;<>()\\\n]|(?<!&)&(?!&)/;
const assignment = /^(\w+)=(.*)$/;
/** Programs that only run the rest of their command line. */
const wrappers = ['cross-env', 'env', 'exec', 'npx'];
const packageManagers = ['npm', 'pnpm', 'yarn'];

/**
 * Resolves a shell command to the invocations of Node that it makes, following `&&`, package scripts and
 * installed programs. Returns undefined if it may run anything other than Node.
 */
export function nodeCommandsOf(command: string, folder: string, depth = 0): NodeCommand[] | undefined {
  if (shellSyntax.test(command) || depth > limits.scriptDepthMax) return undefined;

  const parts: string[][] = [[]];
  for (const each of command.match(word) ?? []) {
    if (each === '&&') parts.push([]);
    else parts.at(-1)?.push(each);
  }

  const commands = parts.map((words) => expand(words, folder, depth));
  return commands.every((each) => each !== undefined) ? commands.flat() : undefined;
}

const unquote = (text: string): string => text.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2');

function expand(
  [first = '', ...rest]: readonly string[],
  folder: string,
  depth: number,
): NodeCommand[] | undefined {
  const program = unquote(first);
  const [, name, value = ''] = assignment.exec(program) ?? [];
  if (name !== undefined) {
    const commands = expand(rest, folder, depth);
    return commands?.map(({ env, args }) => ({ env: { [name]: value, ...env }, args }));
  }

  if (wrappers.includes(program)) return expand(rest, folder, depth);
  if (/^node(\.exe)?$/.test(basename(program))) return [{ env: {}, args: rest.map(unquote) }];
  if (packageManagers.includes(program)) return expandScript(rest, folder, depth);

  const script = installedScript(program, folder);
  return script === undefined ? undefined : [{ env: {}, args: [script, ...rest.map(unquote)] }];
}

function expandScript(words: readonly string[], folder: string, depth: number): NodeCommand[] | undefined {
  const afterRun = words[0] === 'run' ? words.slice(1) : words;
  const [name = '', ...args] = afterRun.filter((each) => each !== '--');

  const manifest = join(folder, 'package.json');
  const { scripts = {} } = existsSync(manifest) ? JSON.parse(readFileSync(manifest, 'utf8')) : {};
  if (scripts[name] === undefined) return expand([name, ...args], folder, depth);

  const steps = [scripts[`pre${name}`], [scripts[name], ...args].join(' '), scripts[`post${name}`]];
  return nodeCommandsOf(steps.filter(Boolean).join(' && '), folder, depth + 1);
}

function installedScript(name: string, folder: string): string | undefined {
  const file = join(folder, 'node_modules', '.bin', name);
  if (name === '' || !existsSync(file)) {
    const parent = dirname(folder);
    return parent === folder ? undefined : installedScript(name, parent);
  }

  const isNodeScript = /^#!.*\bnode\b/.test(readFileSync(file, 'latin1'));
  return isNodeScript ? realpathSync(file) : undefined;
}
