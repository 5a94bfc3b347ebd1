import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** The shop that `holdfast init` creates. */
export const shopTemplateUrl: URL = new URL('../../../templates/app/', import.meta.url);
export const shopServiceModulePaths: string[] = ['orders', 'payments', 'mail'].map(
  (name) => `${shopTemplateUrl.pathname}${name}.ts`,
);

setFlagsFromString('--expose-gc');
export const collectGarbage: () => void = runInNewContext('gc');
