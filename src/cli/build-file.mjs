// The format of a checkout's shared build (docs/decisions/0001), which `tools/build` writes.
//
// The build is one file: the length of its index in four bytes, the index as JSON, and the modules' code. A
// new build replaces it by a rename, so a process that has opened it keeps the build with which it started.
import fs from 'node:fs';
import { fileURLToPath } from 'node:url';

const rootUrl = new URL('../../', import.meta.url).href;
const root = fileURLToPath(rootUrl);

export const sharedBuildFile = `${root}.cache/shared-build`;

/**
 * No such folder exists. It is below `src`, so that the TypeScript loader leaves the chunks to Node. Its name
 * appears in stack traces, and tells their reader how to get the source files instead.
 */
export const chunkFolderUrl = `${rootUrl}src/built-unless-HOLDFAST_BUILD=off/`;

const indexLengthBytes = 4;

/** Changes with every write, rename or restore of the file, and cannot be set back. */
export function changeTimeOf(file) {
  return fs.statSync(file, { throwIfNoEntry: false })?.ctimeMs;
}

/**
 * Returns the bytes of a build. `inputs` has the change time of each file that it was made from, and
 * `modules` has the code for each URL.
 */
export function encodeSharedBuild(inputs, modules) {
  const bodies = [];
  const ranges = {};
  let offset = 0;
  for (const [url, { format, code }] of modules) {
    const body = Buffer.from(code);
    bodies.push(body);
    ranges[url] = [offset, body.length, format];
    offset += body.length;
  }

  const index = Buffer.from(JSON.stringify({ root, inputs, ranges, codeLength: offset }));
  const indexLength = Buffer.alloc(indexLengthBytes);
  indexLength.writeUInt32BE(index.length);
  return Buffer.concat([indexLength, index, ...bodies]);
}

/**
 * Opens the build, if there is one and none of its sources has changed since. `moduleAt` returns undefined
 * for a URL that is not in the build.
 */
export function openFreshSharedBuild() {
  const descriptor = openIfReadable(sharedBuildFile);
  if (descriptor === undefined) return undefined;

  const close = () => fs.closeSync(descriptor);
  const index = readFreshIndex(descriptor);
  if (index === undefined) {
    close();
    return undefined;
  }

  const { ranges, codeOffset } = index;
  const moduleAt = (url) => {
    if (!Object.hasOwn(ranges, url)) return undefined;
    const [offset, length, format] = ranges[url];
    return { format, code: read(descriptor, codeOffset + offset, length).toString() };
  };
  return { moduleAt, close };
}

function openIfReadable(file) {
  try {
    return fs.openSync(file);
  } catch {
    // There is no build, or it belongs to another user, or Node's permission model hides it.
    return undefined;
  }
}

function readFreshIndex(descriptor) {
  try {
    const indexLength = read(descriptor, 0, indexLengthBytes).readUInt32BE();
    const index = JSON.parse(read(descriptor, indexLengthBytes, indexLength).toString());
    const codeOffset = indexLengthBytes + indexLength;

    const isWhole = fs.fstatSync(descriptor).size === codeOffset + index.codeLength;
    const isUnchanged = ([file, changedMs]) => changeTimeOf(file) === changedMs;
    const isFresh = isWhole && index.root === root && index.inputs.every(isUnchanged);
    return isFresh ? { ranges: index.ranges, codeOffset } : undefined;
  } catch {
    // A damaged build is as good as none: the sources run, and the next `npm start` replaces it.
    return undefined;
  }
}

function read(descriptor, offset, length) {
  const bytes = Buffer.allocUnsafe(length);
  return bytes.subarray(0, fs.readSync(descriptor, bytes, 0, length, offset));
}
