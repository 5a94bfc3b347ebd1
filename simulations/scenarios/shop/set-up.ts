import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** The shop that `holdfast init` creates. */
export const app: URL = new URL('../../../templates/app/', import.meta.url);
export const services: string[] = ['orders', 'payments', 'mail'].map((name) => `${app.pathname}${name}.ts`);

setFlagsFromString('--expose-gc');
export const collectGarbage: () => void = runInNewContext('gc');
