/** The values that Vite injects at build time. */
interface ImportMeta {
  readonly env: { readonly BASE_URL: string };
  glob<Value>(
    pattern: string,
    options: { base: string; import: string },
  ): Record<string, () => Promise<Value>>;
}

declare module '*.css';
