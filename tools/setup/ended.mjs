import { limits } from './limits.mjs';

/** Resolves to the exit status of a process and the end of its output. Rejects if it could not start. */
export function ended(child) {
  return new Promise((resolve, reject) => {
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk) => {
        output = (output + chunk).slice(-limits.npmOutputCharsMax);
      });
    }
    child.on('error', reject);
    child.on('close', (status) => resolve({ status, output }));
  });
}
