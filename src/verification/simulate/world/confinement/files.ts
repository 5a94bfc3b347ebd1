import { spawnSync } from 'node:child_process';
import { readFileSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { resolve } from 'node:path';
import { shellQuote } from '../../../../foundation/std/index.ts';
import { isInPrivateNamespaces, socketFiles, socketFilesOf } from './namespaces.ts';

/** The scratch file system covers a folder that always exists and is not needed, so it leaves no trace. */
const stage = '/dev/pts';
const root = `${stage}/root`;
const kernelFolders = ['/dev', '/proc', '/sys'];

/** The steps that build a second tree of mounts. A folder that can have no overlay stays read-only. */
const steps = `set -e
  PATH=$PATH:/usr/sbin:/sbin
  read_only() { mount -o "remount,bind,ro$2" "${root}$1" || ! mountpoint -q "${root}$1"; }
  overlay() {
    mkdir ${stage}/upper$2 ${stage}/work$2
    chmod "$(stat -c %a "$1")" ${stage}/upper$2
    layers="lowerdir=$1,upperdir=${stage}/upper$2,workdir=${stage}/work$2"
    mount -t overlay -o "$layers" overlay "${root}$1" || true
  }
  keep_folder() { ! mkdir -p "$1" "${root}$1" || mount --bind "$1" "${root}$1"; }
  keep_socket() { [ ! -S "$1" ] || [ "$1" -ef "${root}$1" ] || mount --bind "$1" "${root}$1"; }
  cover_socket() {
    path=$(readlink -f "$1") || return 0
    [ ! -S "${root}$path" ] || mount --bind /dev/null "${root}$path" || [ ! -S "$path" ]
  }
  mount -t tmpfs scratch ${stage}
  mkdir ${root} ${stage}/old ${stage}/tmp
  mount --rbind / ${root}`;

const step = (...words: string[]): string => words.map(shellQuote).join(' ');
const isWithin = (folder: string, path: string): boolean => `${path}/`.startsWith(`${folder}/`);

function mounts(): { path: string; options: string }[] {
  const lines = readFileSync('/proc/self/mountinfo', 'utf8').trim().split('\n');
  const entries = lines.map((line) => {
    const [escaped = '', options = ''] = line.split(' ').slice(4);
    const path = escaped.replaceAll(/\\(\d{3})/g, (_, octal) =>
      String.fromCharCode(Number.parseInt(octal, 8)),
    );
    return [path, { path, options }] as const;
  });
  // Of several mounts at one path, the last is visible.
  return [...new Map(entries).values()];
}

function sealingScript(workingFolders: readonly string[], reportFolder: string): string {
  const all = mounts();
  const writable = all.filter(
    ({ path, options }) =>
      options.startsWith('rw') && !kernelFolders.some((folder) => isWithin(folder, path)),
  );

  // An overlay would hide the mounts below it.
  const scratch = [...new Set([tmpdir(), ...workingFolders].map((folder) => realpathSync(folder)))]
    .filter(
      (folder) => folder !== '/' && !all.some(({ path }) => path !== folder && isWithin(folder, path)),
    )
    .sort();
  const ownSockets = socketFilesOf('self');
  const realSockets = socketFiles().filter((path) => !ownSockets.includes(path));

  return [
    steps,
    ...writable.map(({ path, options }) => step('read_only', path, options.slice('rw'.length))),
    ...scratch.map((folder, index) => step('overlay', folder, String(index))),
    step('keep_folder', resolve(reportFolder)),
    ...ownSockets.map((path) => step('keep_socket', path)),
    ...realSockets.map((path) => step('cover_socket', path)),
    `pivot_root ${root} ${root}${stage}/old`,
  ].join('\n');
}

let sealing: { readonly obstacle: string | undefined } | undefined;

/**
 * Makes the real files read-only for the rest of this process, apart from the reports. Writes to the working
 * and temporary folders go to memory. Returns why that is not possible, in which case no file is protected.
 */
export function sealRealFiles(workingFolders: readonly string[], reportFolder: string): string | undefined {
  if (!isInPrivateNamespaces) return 'that needs the command `holdfast simulate`, on Linux with namespaces';
  if (sealing !== undefined) return sealing.obstacle;

  const folder = process.cwd();
  const { status, stderr } = spawnSync('/bin/sh', { input: sealingScript(workingFolders, reportFolder) });
  sealing = { obstacle: status === 0 ? undefined : `a mount failed: ${String(stderr).split('\n', 1)}` };

  if (status === 0) {
    // The working folder still refers to the old tree.
    process.chdir(folder);
    process.env.TMPDIR = `${stage}/tmp`;
  }
  return sealing.obstacle;
}
