import { fileURLToPath } from 'node:url';

const moduleWith = (code: string): string => `data:text/javascript,${encodeURIComponent(code)}`;

/**
 * Loads and links an ES module without running any of it. Resolves to the error, if Node has one, or to a
 * sentence if the module itself is missing.
 */
export async function linkWithoutRunning(url: string): Promise<unknown> {
  // Node links all modules before it runs the first, and the first one here throws.
  const imports = [moduleWith('throw new Error("linked")'), url].map(
    (each) => `import ${JSON.stringify(each)};`,
  );
  const importer = moduleWith(imports.join(''));
  const thrown: unknown = await import(importer).catch((error: unknown) => error);
  if (thrown instanceof Error && thrown.message === 'linked') return undefined;

  // Node would blame the importer above, which the user has never written.
  const isMissing = thrown instanceof Error && thrown.message.endsWith(`imported from ${importer}`);
  return isMissing ? `${fileURLToPath(url)} does not exist.` : thrown;
}
