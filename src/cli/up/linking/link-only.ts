const moduleWith = (code: string): string => `data:text/javascript,${encodeURIComponent(code)}`;

/** Loads and links an ES module without running any of it. Resolves to the error, if Node has one. */
export async function linkWithoutRunning(url: string): Promise<unknown> {
  // Node links all modules before it runs the first, and the first one here throws.
  const imports = [moduleWith('throw "linked"'), url].map((each) => `import ${JSON.stringify(each)};`);
  const thrown: unknown = await import(moduleWith(imports.join(''))).catch((error: unknown) => error);
  return thrown === 'linked' ? undefined : thrown;
}
