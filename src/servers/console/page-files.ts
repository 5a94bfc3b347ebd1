import { fileURLToPath } from 'node:url';
import type { FastifyInstance } from 'fastify';
import { HoldfastError } from '../../foundation/std/index.ts';
import { hasIndexPage, serveFile } from '../files/index.ts';

const built = fileURLToPath(new URL('./page/dist', import.meta.url));

/** Serves the console's web app at every path that has no other route. */
export function addPageRoutes(app: FastifyInstance): void {
  // Browsers request this path for a response that names no icon, such as JSON.
  app.get('/favicon.ico', (_request, reply) => reply.redirect('/icon.svg'));

  app.get('/*', async ({ method, url, headers }, reply) => {
    const header = (name: string) => headers[name]?.toString();
    const response = await serveFile(built, { method, target: url, header });
    if (response === undefined) {
      const missing = hasIndexPage(built)
        ? `${url.split('?', 1)[0]} here`
        : `page in ${built}: build it first`;
      throw new HoldfastError('not_found', `There is no ${missing}.`);
    }
    return reply.code(response.status).headers(response.headers).send(response.body);
  });
}
