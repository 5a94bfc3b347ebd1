import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { FastifyInstance } from 'fastify';
import { HoldfastError } from 'holdfast';
import { limits } from './limits.ts';
import type { CatalogEventStream } from './live-catalog.ts';

/** The page's files by URL path. There are few, so they are kept in memory. */
const files = {
  '/': ['index.html', 'text/html; charset=utf-8'],
  '/page/page.css': ['page.css', 'text/css; charset=utf-8'],
  '/page/page.js': ['page.js', 'text/javascript; charset=utf-8'],
  '/page/pending.js': ['pending.js', 'text/javascript; charset=utf-8'],
  '/page/icon.svg': ['icon.svg', 'image/svg+xml'],
} as const;

const headers = {
  // The browser revalidates each time, and the body is sent only if it has changed.
  'cache-control': 'no-cache',
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
};

/** The shop as a web page, and the stream that keeps it up to date. */
export function addPageRoutes(app: FastifyInstance, liveCatalog: CatalogEventStream): void {
  for (const [path, [file, type]] of Object.entries(files)) {
    const bytes = readFileSync(new URL(`./page/${file}`, import.meta.url));
    const etag = `"${createHash('sha256').update(bytes).digest('base64url')}"`;
    app.get(path, (request, reply) => {
      reply.headers({ ...headers, etag });
      if (request.headers['if-none-match'] === etag) return reply.code(304).send();
      return reply.header('content-type', type).send(bytes);
    });
  }
  // HEAD is disabled, because a HEAD request for a stream would never end.
  app.get('/page/catalog', { exposeHeadRoute: false }, (_request, reply) => {
    if (liveCatalog.isFull) {
      const text = 'As many pages are open as can be kept up to date. Try again in a moment.';
      throw new HoldfastError('unavailable', text, { retryAfterMs: limits.pageRetryAfterMs });
    }
    reply.hijack();
    liveCatalog.show(reply.raw);
  });
}
