import { Console } from 'node:console';
import { EventEmitter } from 'node:events';
import { Writable } from 'node:stream';
import { types } from 'node:util';
import { throwSimulationEscape } from '../escapes.ts';
import { runInVirtualThread, type VirtualProcess, type VirtualThread } from '../process.ts';
import { childProcessFunctionsOf } from './child-processes.ts';
import { keyDerivationFunctionsOf } from './key-derivation.ts';
import { shallowCopy } from './scope.ts';

function SlowBuffer(size: number): Buffer {
  return Buffer.alloc(size);
}

/** APIs that Node has removed, but that the locked dependencies of older applications still use. */
const removed: Readonly<Record<string, object>> = {
  buffer: { SlowBuffer },
  util: {
    isBoolean: (value: unknown) => typeof value === 'boolean',
    isBuffer: Buffer.isBuffer,
    isDate: types.isDate,
    isError: (value: unknown) => value instanceof Error,
    isFunction: (value: unknown) => typeof value === 'function',
    isNull: (value: unknown) => value === null,
    isNullOrUndefined: (value: unknown) => value === null || value === undefined,
    isNumber: (value: unknown) => typeof value === 'number',
    isObject: (value: unknown) => typeof value === 'object' && value !== null,
    isRegExp: types.isRegExp,
    isString: (value: unknown) => typeof value === 'string',
    isUndefined: (value: unknown) => value === undefined,
  },
};

/**
 * One thread's view of Node's built-in modules. A package that monkey-patches one, as graceful-fs does,
 * patches only a copy.
 */
export class BuiltinModules {
  readonly #thread: VirtualThread;
  readonly #modules: Map<string, unknown>;

  /**
   * `replacements` holds substitutes for built-in modules, keyed by module name without the `node:` prefix.
   */
  constructor(thread: VirtualThread, replacements: Readonly<Record<string, unknown>>) {
    this.#thread = thread;
    this.#modules = new Map(Object.entries(replacements));

    const own = ownProcess(thread);
    own.getBuiltinModule = ((id: string) => this.get(id)) as never;
    this.#modules.set('process', own);

    const isProgram = thread.process.options.machine !== undefined;
    const ownConsole = isProgram
      ? Object.assign(new Console(own.stdout, own.stderr), { Console })
      : console;
    this.#modules.set('console', ownConsole);
  }

  get(id: string): unknown {
    const name = id.replace(/^node:/, '');
    if (!this.#modules.has(name)) this.#modules.set(name, this.#copy(name));
    return this.#modules.get(name);
  }

  #copy(name: string): unknown {
    const real = runInVirtualThread(undefined, () => globalThis.process.getBuiltinModule(`node:${name}`));
    const { process } = this.#thread;
    if (typeof real !== 'object' || name === 'cluster') return real;
    if (process.options.machine === undefined) return shallowCopy(real);
    if (name === 'crypto') return Object.assign(shallowCopy(real), keyDerivationFunctionsOf(process));
    if (name === 'child_process')
      return Object.assign(shallowCopy(real), childProcessFunctionsOf(process.options.machine));
    if (name === 'sqlite') return Object.assign(shallowCopy(real), refusedSqliteFunctionsOf(process, real));
    return Object.assign(shallowCopy(real), removed[name]);
  }
}

/** Native code would write to the real files, so a program gets no function of `node:sqlite`. */
function refusedSqliteFunctionsOf(process: VirtualProcess, sqlite: object): object {
  function refuse(): never {
    return throwSimulationEscape(
      process,
      'opened a SQLite database',
      'configure the program for PostgreSQL',
    );
  }

  const functions = Object.entries(sqlite).filter(([, value]) => typeof value === 'function');
  return Object.fromEntries(functions.map(([name]) => [name, refuse]));
}

/**
 * Creates a `process` object with its own listeners. For a standalone program it also has its own output and
 * no parent channel.
 */
function ownProcess(thread: VirtualThread): NodeJS.Process {
  const own = shallowCopy(process);
  const define = (name: string, value: unknown): void => {
    Object.defineProperty(own, name, { value, writable: true, configurable: true });
  };

  for (const name of ['on', 'once', 'addListener', 'emit'] as const)
    define(name, EventEmitter.prototype[name]);
  define('_events', Object.create(null));
  define('_eventsCount', 0);
  define('exitCode', undefined);
  define('kill', (_pid: number, signal: NodeJS.Signals | 0 = 'SIGTERM') => {
    if (signal !== 0) setImmediate(() => own.emit(signal, signal) || thread.exit(1));
    return true;
  });

  const { machine, onOutput, args = [] } = thread.process.options;
  if (machine === undefined) return own;
  thread.events = own;

  const output = (fd: number): Writable => {
    const write: Writable['_write'] = (chunk, _encoding, done) => {
      onOutput?.(String(chunk));
      done();
    };
    return Object.assign(new Writable({ write }), { fd });
  };
  define('stdout', output(1));
  define('stderr', output(2));
  define('argv', [process.execPath, machine.mainFile, ...args]);
  define('execArgv', []);
  for (const name of ['send', 'connected', 'disconnect', 'channel']) define(name, undefined);
  for (const name of ['abort', 'reallyExit']) define(name, () => process.exit(1));
  return own;
}
