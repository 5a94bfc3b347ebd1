import fs from 'node:fs';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';

const direct = ['appendFile', 'close', 'read', 'readFile', 'readv', 'write', 'writeFile', 'writev'];
const prefixed = ['chmod', 'chown', 'datasync', 'stat', 'sync', 'truncate', 'utimes'];

/** What `fs.promises.open` resolves to, built on the functions that take a descriptor. */
export function createFileHandle(fd: number): object {
  const bound = (name: string) => promisify(Reflect.get(fs, name)).bind(null, fd);
  return {
    fd,
    ...Object.fromEntries(direct.map((name) => [name, bound(name)])),
    ...Object.fromEntries(prefixed.map((name) => [name, bound(`f${name}`)])),
    createReadStream: (options?: object) => fs.createReadStream('', { ...options, fd }),
    readLines: (options?: object) =>
      createInterface({ input: fs.createReadStream('', { ...options, fd }), crlfDelay: Infinity }),
    createWriteStream: (options?: object) => fs.createWriteStream('', { ...options, fd }),
    [Symbol.asyncDispose]: bound('close'),
  };
}
