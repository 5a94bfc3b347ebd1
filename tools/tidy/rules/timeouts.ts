import type { AnyNode, CallExpression } from 'acorn';
import { hangTimeouts } from '../../test/limits.ts';
import { FileConstants } from '../constants.ts';
import type { LintRule } from '../finding.ts';
import type { ParsedSourceFile } from '../source.ts';
import { lineNumberOfNode, walkAst } from '../walk.ts';

const { testMs, pollMs } = hangTimeouts;
/** `vi.waitFor` and `vi.waitUntil` ignore the configuration, and wait this long unless they are told. */
const waitForDefaultMs = 1_000;

const tests = new Set(['it', 'test', 'describe']);
const hooks = new Set([
  'beforeAll',
  'beforeEach',
  'afterAll',
  'afterEach',
  'aroundAll',
  'aroundEach',
  'onTestFinished',
]);

/** An argument that can set a timeout: either a number, or options with this key. */
interface TimeoutArgument {
  readonly node: AnyNode | undefined;
  readonly key: string;
  readonly minimumMs: number;
  /** The timeout if the call sets none. */
  readonly defaultMs: number;
}

/**
 * A timeout below the default fails on a busy machine although no rule is broken. Only a documented promise
 * justifies one, and a comment on the line above the call says which. Soaks run alone, and are left out.
 */
export const testTimeoutsRule: LintRule = {
  name: 'timeouts',
  *check(tree) {
    for (const source of tree.sources.filter(usesTestDefaults)) {
      const constants = new FileConstants(source.program);
      for (const call of callsOf(source)) {
        const line = lineNumberOfNode(call);
        const short = timeoutArgumentsOf(call).find((argument) => mayBeShort(argument, constants));
        if (short === undefined || namesPromise(source, line - 1)) continue;

        const sentence =
          `This timeout is not known to be at least ${short.minimumMs} ms: use the default or a longer ` +
          'number, or name the documented bound above the call, in a comment that starts with "Promise:".';
        yield { file: source.path, line, sentence };
      }
    }
  },
};

function usesTestDefaults({ path, imports }: ParsedSourceFile): boolean {
  const usesVitest = imports.some(({ target }) => target.kind === 'package' && target.name === 'vitest');
  return usesVitest && !path.endsWith('.soak.ts');
}

function callsOf({ program }: ParsedSourceFile): CallExpression[] {
  const calls: CallExpression[] = [];
  walkAst(program, (node) => {
    if (node.type === 'CallExpression') calls.push(node as CallExpression);
  });
  return calls;
}

function namesPromise({ asides }: ParsedSourceFile, line: number): boolean {
  return asides.some((aside) => aside.line === line && aside.text.trim().startsWith('Promise: '));
}

/** Returns the names in a callee: `it` and `each` for `it.each(rows)`. */
function namesOf(node: AnyNode): string[] {
  if (node.type === 'Identifier') return [node.name];
  if (node.type === 'Literal') return [String(node.value)];
  if (node.type === 'MemberExpression') return [...namesOf(node.object), ...namesOf(node.property)];
  return node.type === 'CallExpression' ? namesOf(node.callee) : [];
}

function timeoutArgumentsOf(call: CallExpression): TimeoutArgument[] {
  const names = namesOf(call.callee);
  const name = names.join('.');
  const [first, second, third] = call.arguments;
  const ofTest = { key: 'timeout', minimumMs: testMs, defaultMs: testMs };
  const ofPoll = { key: 'timeout', minimumMs: pollMs, defaultMs: pollMs };

  if (tests.has(names[0] ?? '') && third !== undefined) {
    // Options stand before the body, and a number stands after it.
    const isBodyLast = second?.type === 'ObjectExpression' || third.type.endsWith('FunctionExpression');
    return [{ ...ofTest, node: isBodyLast ? second : third }];
  }
  if (hooks.has(names.at(-1) ?? '')) return [{ ...ofTest, node: second }];
  if (name === 'vi.setConfig') {
    return ['testTimeout', 'hookTimeout'].map((key) => ({ ...ofTest, node: first, key }));
  }
  if (name === 'expect.poll') return [{ ...ofPoll, node: second }];
  if (name === 'vi.waitFor' || name === 'vi.waitUntil') {
    return [{ ...ofPoll, node: second, defaultMs: waitForDefaultMs }];
  }
  return [];
}

function mayBeShort(argument: TimeoutArgument, constants: FileConstants): boolean {
  const timeoutMs = timeoutMsOf(argument, constants);
  return timeoutMs === undefined || timeoutMs < argument.minimumMs;
}

/** Returns undefined if the file itself does not show the timeout. */
function timeoutMsOf(
  { node, key, defaultMs }: TimeoutArgument,
  constants: FileConstants,
): number | undefined {
  if (node === undefined) return defaultMs;
  const value = constants.resolve(node);
  if (value.type !== 'ObjectExpression') return constants.numberOf(value);

  for (const property of value.properties.toReversed()) {
    if (property.type === 'SpreadElement') return undefined;
    if (namesOf(property.key)[0] === key) return constants.numberOf(property.value);
  }
  return defaultMs;
}
