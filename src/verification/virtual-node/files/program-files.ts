import { EventEmitter } from 'node:events';
import fs from 'node:fs';
import { resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { must } from '../../../foundation/std/index.ts';
import { throwSimulationEscape } from '../escapes.ts';
import type { AnyFunction, MonkeyPatchSet } from '../patch.ts';
import { runInVirtualThread, type VirtualProcess } from '../process.ts';
import { createFileHandle } from './file-handle.ts';
import { FileSystemOverlay } from './overlay.ts';

type Use = 'read' | 'write' | 'remove' | 'open';

/** The functions of `node:fs`, grouped by how they access each of their path arguments. */
const functions: readonly (readonly [uses: readonly Use[], names: string])[] = [
  [['read'], 'access exists lstat readdir readlink realpath stat statfs'],
  [['write'], 'appendFile chmod chown lchown lutimes mkdir mkdtemp truncate utimes writeFile'],
  [['remove'], 'rm rmdir unlink'],
  [['open'], 'open readFile'],
  [['read', 'write'], 'copyFile'],
  [['write', 'write'], 'link'],
  [['remove', 'write'], 'rename'],
  [[], 'close fchmod fchown fdatasync fstat fsync ftruncate futimes read readv write writev'],
];
/** These are replaced one by one, here or with the directory listings. */
const replacedSingly = 'glob openAsBlob opendir watch watchFile';
/** These touch no file, or reach files only through the functions above. */
const harmless =
  'createReadStream createWriteStream unwatchFile _toUnixTimestamp ' +
  'Dir Dirent FileReadStream FileWriteStream ReadStream Stats Utf8Stream WriteStream';
/**
 * Any other function is refused, including those that a later Node adds. `symlink` and `cp` must stay so,
 * because a symbolic link in the scratch folder could redirect a write to a real file.
 */
const supported = new Set(
  [...functions.map(([, names]) => names), replacedSingly, harmless].flatMap((names) => names.split(' ')),
);
const takesTwoPaths = ['copyFileSync', 'cpSync', 'linkSync', 'renameSync', 'symlinkSync'];
const returnsPath = ['mkdir', 'mkdtemp', 'realpath'];
const passesBufferBack = ['read', 'readv', 'write', 'writev'];

const openFiles = new WeakMap<VirtualProcess, Set<number>>();

/**
 * Lets a program or a service read the real files, and sends what it writes to its scratch folder. An
 * asynchronous call is carried out at once, and its result is delivered as a scheduled event.
 */
export function patchFsWithOverlay(patches: MonkeyPatchSet): void {
  const replace = (target: object, name: string, make: (process: VirtualProcess) => AnyFunction): void =>
    patches.replaceIfPresent(
      target,
      name,
      (process, original) =>
        (...args) =>
          (usesOverlay(process, name, args) ? make(process) : original)(...args),
    );

  for (const [uses, names] of functions) {
    for (const name of names.split(' ')) {
      const now = (process: VirtualProcess, args: unknown[]): unknown =>
        runInVirtualThread(undefined, () => carryOut(process, name, uses, args));
      const later = (process: VirtualProcess, args: unknown[]): Promise<unknown> =>
        process.deliver(new Promise((done) => done(now(process, args))));

      replace(
        fs,
        `${name}Sync`,
        (process) =>
          (...args) =>
            now(process, args),
      );
      replace(fs.promises, name, (process) => async (...args) => {
        const result = await later(process, args);
        return name === 'open' ? createFileHandle(result as number) : result;
      });
      replace(fs, name, (process) => (...args) => {
        const callback: AnyFunction = typeof args.at(-1) === 'function' ? args.pop() : () => {};
        const buffer = passesBufferBack.includes(name) ? [args[1]] : [];
        const succeed = (result: unknown): void =>
          name === 'exists' ? callback(result) : callback(null, result, ...buffer);
        void later(process, args).then(succeed, callback);
      });
    }
  }

  const readBlob: AnyFunction = (path, options) => new Blob([fs.readFileSync(path)], options);
  replace(fs, 'openAsBlob', () => async (path, options) => readBlob(path, options));
  replace(fs, 'openAsBlobSync', () => readBlob);
  for (const realpath of [fs.realpath, fs.realpathSync]) replace(realpath, 'native', () => realpath);

  for (const target of [fs, fs.promises]) {
    for (const name of unsupportedFunctionsOf(target)) {
      const refuse = (process: VirtualProcess) => () =>
        throwSimulationEscape(process, `used fs.${name}`, 'use writeFile, copyFile, mkdir or mkdtemp');
      replace(target, name, refuse);
    }
  }

  // A file watcher that never fires, because only the program itself changes its files.
  const idleWatcher = (): object => Object.assign(new EventEmitter(), { close() {}, ref() {}, unref() {} });
  for (const name of ['watch', 'watchFile']) replace(fs, name, () => idleWatcher);
}

function unsupportedFunctionsOf(module: object): string[] {
  return Object.keys(module)
    .filter((name) => !supported.has(name.replace(/Sync$/, '')))
    .filter((name) => typeof Reflect.get(module, name) === 'function');
}

/**
 * Outside a program, a synchronous call stays real unless its file is in the overlay already. Services and
 * scenarios of earlier releases rely on that to share files with native code and with the test around them.
 */
function usesOverlay(process: VirtualProcess, name: string, args: unknown[]): boolean {
  const { machine, files, workingFolder = '.' } = process.options;
  if (machine !== undefined) return true;

  const [first] = args;
  const isStandardStream = first === 1 || first === 2;
  if (files === undefined || isStandardStream) return false;
  if (!name.endsWith('Sync')) return true;
  if (typeof first === 'number') return descriptorsOf(process).has(first);

  const overlay = new FileSystemOverlay(files.scratchFolder);
  const pathCount = takesTwoPaths.includes(name) ? 2 : 1;
  const paths = args.slice(0, pathCount).flatMap((arg) => absolutePath(workingFolder, arg) ?? []);
  return runInVirtualThread(undefined, () => paths.some((path) => overlay.covers(path)));
}

function carryOut(process: VirtualProcess, name: string, uses: readonly Use[], args: unknown[]): unknown {
  const real: AnyFunction = Reflect.get(fs, `${name}Sync`);
  const [first, second] = args;
  const isOutput = (first === 1 || first === 2) && name !== 'fstat';
  if (isOutput) return writeOutput(process, second);

  const { machine, files } = process.options;
  const { scratchFolder } = must(machine ?? files, 'a scratch folder');
  const workingFolder = machine?.workingFolder ?? process.options.workingFolder ?? '.';
  const overlay = new FileSystemOverlay(scratchFolder);
  const paths = uses.map((_, index) => absolutePath(workingFolder, args[index]));
  const [path] = paths;
  if (name === 'readdir' && path !== undefined) return overlay.list(path, (folder) => real(folder, second));

  const mapped = args.map((arg, index) => {
    const each = paths[index];
    if (each === undefined) return arg;
    const isRead = uses[index] === 'read' || (uses[index] === 'open' && opensToRead(name, second));
    return isRead ? overlay.toRead(each) : overlay.toWrite(each);
  });
  // The file descriptor may have been closed at the end of the run, and since been reused for another file.
  if (typeof first === 'number' && process.universe.isOver) return 0;
  const result = real(...mapped);

  // Native code does not see the scratch folder, and may keep its files in the new folder.
  if (name === 'mkdir' && files !== undefined && path?.startsWith(files.dataFolder + sep))
    fs.mkdirSync(path, { recursive: true });

  if (uses[0] === 'remove' && path !== undefined) overlay.markRemoved(path);
  if (name === 'open') descriptorsOf(process).add(result);
  if (name === 'close') descriptorsOf(process).delete(first as number);
  return returnsPath.includes(name) && typeof result === 'string' ? overlay.toVisible(result) : result;
}

function writeOutput(process: VirtualProcess, data: unknown): number {
  const text = [data ?? ''].flat().join('');
  process.options.onOutput?.(text);
  return Buffer.byteLength(text);
}

function absolutePath(workingFolder: string, given: unknown): string | undefined {
  if (given instanceof URL) return fileURLToPath(given);
  if (given instanceof Uint8Array) return resolve(workingFolder, Buffer.from(given).toString());
  return typeof given === 'string' && given !== '' ? resolve(workingFolder, given) : undefined;
}

function opensToRead(name: string, options: unknown): boolean {
  const flags = (name === 'open' ? options : Object(options).flag) ?? 'r';
  const { O_WRONLY, O_RDWR, O_CREAT, O_TRUNC } = fs.constants;
  return typeof flags === 'number'
    ? (flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) === 0
    : !/[wa+]/.test(flags);
}

function descriptorsOf(process: VirtualProcess): Set<number> {
  const known = openFiles.get(process);
  if (known !== undefined) return known;

  const descriptors = new Set<number>();
  openFiles.set(process, descriptors);
  process.universe.cleanUps.push(() => {
    for (const fd of descriptors) fs.closeSync(fd);
  });
  return descriptors;
}
