import path from 'node:path';
import { build } from 'vite';

/**
 * Bundles a script for a browser. It fails if the script imports a Node built-in module, directly or
 * indirectly.
 */
export async function bundleForBrowser(
  source: string,
  options: { external?: string[]; treeshake?: false },
): Promise<string> {
  const input = path.join(import.meta.dirname, 'page.js');
  const plugin = {
    name: 'page',
    enforce: 'pre' as const,
    resolveId(id: string) {
      if (id.startsWith('node:')) throw new Error(`The page imports ${id}.`);
      return id === input ? id : undefined;
    },
    load: (id: string) => (id === input ? source : undefined),
  };
  const result = await build({
    root: import.meta.dirname,
    configFile: false,
    logLevel: 'silent',
    plugins: [plugin],
    build: { write: false, modulePreload: false, rolldownOptions: { input, ...options } },
  });
  return result.output.map(({ code }) => code).join('');
}
