import { hash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { threadId } from 'node:worker_threads';

// The disk cache of compiled TypeScript. It has one entry per source file, and lies beside Node's compile
// cache. A cache that cannot be read or written, as in a container with a read-only disk, only costs time.

/** Increase this whenever the format of a cache entry changes. */
const formatVersion = 7;

const packageFolder = fileURLToPath(new URL('../../..', import.meta.url));

let toolVersions: string | undefined;

/** Changes with the source, and with the tools that compile it. */
export function sourceFingerprintOf(source: string): string {
  toolVersions ??= hash('sha1', readFileSync(join(packageFolder, 'package.json')));
  return hash('sha1', [formatVersion, process.version, toolVersions, source].join('\0'));
}

export function readCompileCache<Entry>(file: string): Entry | undefined {
  try {
    return JSON.parse(readFileSync(entryOf(file), 'utf8'));
  } catch {
    return undefined;
  }
}

export function writeCompileCache(file: string, value: object): void {
  const entry = entryOf(file);
  const partial = `${entry}.${process.pid}-${threadId}`;
  try {
    mkdirSync(dirname(entry), { recursive: true });
    writeFileSync(partial, JSON.stringify(value));
    renameSync(partial, entry);
  } catch {
    // A failed cache write is harmless: the next process compiles the file again.
  }
}

function entryOf(file: string): string {
  const modules =
    /^.*[\\/]node_modules(?=[\\/])/.exec(packageFolder)?.[0] ?? join(packageFolder, 'node_modules');
  const folder = process.env.NODE_COMPILE_CACHE || join(modules, '.cache', 'holdfast', 'compiled');
  return join(folder, 'typescript', `${hash('sha1', file)}.json`);
}
