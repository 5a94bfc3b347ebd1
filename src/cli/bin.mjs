#!/usr/bin/env node
// Plain JavaScript that Node 20 can run. It finds a Node that is new enough, and runs main.ts on it.
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import module from 'node:module';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { chooseNode } from './runtime.mjs';

const packageFolder = dirname(dirname(dirname(fileURLToPath(import.meta.url))));

// Twenty processes start in less than half the time when their code is compiled only once.
process.env.NODE_COMPILE_CACHE ??= compileCacheFolder();

const node = await chooseNode(packageFolder).catch((error) => {
  process.stderr.write(`${error.message}\n`);
  process.exit(1);
});
if (node === process.execPath) {
  module.enableCompileCache?.(process.env.NODE_COMPILE_CACHE);
  await import('./resolve.mjs');
  const source = new URL('./main.ts', import.meta.url);
  // An installed package holds compiled files: Node strips no types below node_modules.
  await import(existsSync(source) ? source.href : new URL('../../dist/cli/main.js', import.meta.url).href);
} else {
  runOn(node);
}

function compileCacheFolder() {
  const above = dirname(packageFolder);
  const modules = basename(above) === 'node_modules' ? above : join(packageFolder, 'node_modules');
  return join(modules, '.cache', 'holdfast', 'compiled');
}

function runOn(node) {
  const child = spawn(node, process.argv.slice(1), {
    stdio: 'inherit',
    env: { ...process.env, HOLDFAST_LAUNCHER: String(process.pid) },
  });
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  const pass = (signal) => child.kill(signal);
  for (const signal of signals) process.on(signal, pass);
  child.on('error', (error) => {
    process.stderr.write(`${node} cannot be started: ${error.message}\n`);
    process.exitCode = 1;
  });
  child.on('exit', (code, signal) => {
    for (const each of signals) process.off(each, pass);
    if (signal !== null) process.kill(process.pid, signal);
    else process.exitCode = code ?? 1;
  });
}
