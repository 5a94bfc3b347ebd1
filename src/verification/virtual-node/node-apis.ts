import NodeModule from 'node:module';
import net from 'node:net';
import { clearImmediate, clearTimeout, setImmediate, setTimeout } from 'node:timers';
import { createInflate } from 'node:zlib';
import { HoldfastError } from '../../foundation/std/index.ts';

/** Throws unless `target` has the property. A symbol is named by its description. */
export function requireNodeApi(target: object, name: string): void {
  if (name in target || findSymbol(target, name) !== undefined) return;

  throw new HoldfastError(
    'failed_precondition',
    `The simulator depends on ${name}, which Node.js ${process.version} does not have. ` +
      'Upgrade Holdfast, or simulate on an earlier release of Node.js 26.',
  );
}

/** Reads a field that Node keeps under a private symbol. */
export function readSymbolField<T>(target: object, description: string): T {
  return Reflect.get(target, findSymbol(target, description) ?? '');
}

function findSymbol(target: object, description: string): symbol | undefined {
  return Object.getOwnPropertySymbols(target).find((each) => each.description === description);
}

/**
 * Checks the private parts of Node that the virtual Node reads or assigns. If one were renamed, timers would
 * never fire or connections would hang, and the simulated code would get the blame.
 */
export function requirePrivateNodeApis(): void {
  const timeout = setTimeout(() => {}, 1);
  clearTimeout(timeout);
  const immediate = setImmediate(() => {});
  clearImmediate(immediate);
  const inflate = createInflate();
  const zlibHandle: object = Reflect.get(inflate, '_handle') ?? {};
  inflate.close();

  const needed: readonly (readonly [target: object, names: readonly string[]])[] = [
    [timeout, ['_onTimeout', '_timerArgs', '_idleTimeout', '_idleStart', '_repeat']],
    [immediate, ['_onImmediate', '_argv']],
    [zlibHandle, ['init', 'write', 'writeSync', 'owner_symbol']],
    [net, ['_normalizeArgs']],
    [new net.Socket(), ['_handle', '_unrefTimer', 'kBuffer', 'kBufferCb', 'kBufferGen']],
    [new net.Server(), ['_handle', '_connections']],
    [NodeModule, ['_nodeModulePaths', '_resolveFilename']],
  ];
  for (const [target, names] of needed) {
    for (const name of names) requireNodeApi(target, name);
  }
}
