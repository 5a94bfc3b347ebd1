/** The shop that `holdfast init` creates. */
export const shopTemplateUrl: URL = new URL('../../../templates/app/', import.meta.url);
export const shopServiceModulePaths: string[] = ['orders', 'payments', 'mail'].map(
  (name) => `${shopTemplateUrl.pathname}${name}.ts`,
);
