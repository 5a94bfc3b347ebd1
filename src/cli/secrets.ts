import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeError } from '../foundation/std/index.ts';
import { loadClusterKeyFromFile } from './env-file.ts';
import { commandError } from './invocation.ts';

/**
 * Replaces `{secret:name}` in variables with the file of that name in the folder `HOLDFAST_SECRETS`. If
 * the cluster key is such a secret, it is read again when its file changes.
 */
export function expandSecretPlaceholders(environment: NodeJS.ProcessEnv): void {
  const folder = environment.HOLDFAST_SECRETS;
  const keyName = /^\{secret:(\w[\w.-]*)\}$/.exec(environment.CLUSTER_KEY ?? '')?.[1];
  if (folder && keyName) environment.CLUSTER_KEY_FILE ||= join(folder, keyName);
  loadClusterKeyFromFile(environment, '.');
  if (!folder) return;
  for (const [variable, value] of Object.entries(environment)) {
    if (!value?.includes('{secret:')) continue;
    environment[variable] = value.replace(/\{secret:(\w[\w.-]*)\}/g, (_, name: string) => {
      try {
        const secret = readFileSync(join(folder, name), 'utf8').trim();
        if (secret === '') throw new Error('the file is empty');
        return secret;
      } catch (error) {
        throw commandError(`${variable} needs the secret ${name} in ${folder}: ${describeError(error)}`);
      }
    });
  }
}
