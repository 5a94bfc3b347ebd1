import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { adoptKeyFile } from '../foundation/cluster-key/index.ts';
import { describeError } from '../foundation/std/index.ts';
import { EnvFileError } from './env-file.ts';

/**
 * Sets `CLUSTER_KEY` from `CLUSTER_KEY_FILE`, and replaces `{secret:name}` in variables with the file of that
 * name in the folder `HOLDFAST_SECRETS`.
 */
export function fillSecrets(environment: NodeJS.ProcessEnv): void {
  try {
    if (environment.CLUSTER_KEY_FILE) environment.CLUSTER_KEY = adoptKeyFile(environment.CLUSTER_KEY_FILE);
  } catch (error) {
    throw new EnvFileError(`CLUSTER_KEY_FILE ${describeError(error)}`);
  }
  const folder = environment.HOLDFAST_SECRETS;
  if (!folder) return;
  for (const [variable, value] of Object.entries(environment)) {
    if (!value?.includes('{secret:')) continue;
    environment[variable] = value.replace(/\{secret:(\w[\w.-]*)\}/g, (_, name: string) => {
      try {
        const secret = readFileSync(join(folder, name), 'utf8').trim();
        if (secret === '') throw new Error('the file is empty');
        return secret;
      } catch (error) {
        throw new EnvFileError(
          `${variable} needs the secret ${name} in ${folder}: ${describeError(error)}`,
        );
      }
    });
  }
}
