import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { limits } from './limits.mjs';
import { isWindows, nodeCommand } from './places.mjs';
import { lockedPackages } from './state.mjs';
import { say, Trouble } from './trouble.mjs';

/** Fails early for a Node that is too old, or for a platform without a pinned Node. */
export function checkMachine() {
  const version = process.versions.node;
  if (Number.parseInt(version, 10) < limits.nodeMajorMin) {
    throw new Trouble(
      `This is Node ${version}; Node ${limits.nodeMajorMin} or newer is needed: get it from nodejs.org.`,
    );
  }
  if (isWindows) {
    say(
      'Holdfast runs on Linux and macOS. On Windows, use WSL (untested): run "wsl --install", then clone ' +
        'and start Holdfast inside it. Without WSL the set-up goes on, but drills and tests may fail.',
    );
  }

  const platforms = pinnedNodes().map((entry) => `${[entry.os].flat()[0]} ${[entry.cpu].flat()[0]}`);
  const here = `${process.platform} ${process.arch}`;
  if (!platforms.includes(here)) {
    throw new Trouble(`There is no pinned Node for ${here}: use one of ${platforms.sort().join(', ')}.`);
  }
  if (process.platform === 'linux' && !process.report.getReport().header.glibcVersionRuntime) {
    throw new Trouble(
      'The pinned Node needs glibc, which this Linux (Alpine?) lacks: use Debian or Ubuntu.',
    );
  }
}

/** npm silently skips an optional package that it cannot download, and the pinned Node is optional. */
export function checkPinnedNode(modules) {
  const command = path.join(modules, nodeCommand);
  if (!fs.existsSync(command)) {
    throw new Trouble(
      'The pinned Node could not be downloaded: check the network, then run the same command again.',
    );
  }
  // Through the shell, because on Windows it is a .cmd file.
  const trial = spawnSync(`"${command}" --version`, { encoding: 'utf8', shell: true });
  if (trial.status !== 0) {
    throw new Trouble(
      `The pinned Node does not run on this machine: ${trial.stderr.trim().split('\n')[0]}`,
    );
  }
}

/**
 * Lets the npm scripts use the machine's own Node if it is as new as the pinned one, so that users need not
 * trust a second build. It does not apply on Windows, where the command is not a link.
 */
export function preferOwnNode(modules) {
  const [major, minor] = process.versions.node.split('.').map(Number);
  const [pinnedMajor, pinnedMinor] = pinnedNodes()[0].version.split('.').map(Number);
  if (isWindows || major !== pinnedMajor || minor < pinnedMinor) return;
  const command = path.join(modules, nodeCommand);
  fs.rmSync(command);
  fs.symlinkSync(process.execPath, command);
}

/** Returns the packages that provide Node, one per platform. */
function pinnedNodes() {
  return Object.values(lockedPackages()).filter((entry) => entry.bin?.node !== undefined);
}
