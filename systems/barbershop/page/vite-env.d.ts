/** The values that Vite injects at build time. */
interface ImportMeta {
  readonly env: { readonly BASE_URL: string };
}
