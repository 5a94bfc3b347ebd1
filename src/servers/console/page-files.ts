import { fileURLToPath } from 'node:url';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { HoldfastError } from '../../foundation/std/index.ts';
import { hasIndexPage, serveFile } from '../files/index.ts';

export const builtPageFolder = fileURLToPath(new URL('./page/dist', import.meta.url));

/** Serves the console's web app at every path that has no other route. */
export function addPageRoutes(app: FastifyInstance): void {
  // Browsers request this path for a response that names no icon, such as JSON.
  app.get('/favicon.ico', (_request, reply) => reply.redirect('/icon.svg'));

  app.get('/*', ({ url }, reply) => {
    if (hasIndexPage(builtPageFolder)) return sendFile(reply, builtPageFolder, url);
    throw new HoldfastError('not_found', `There is no page in ${builtPageFolder}: build it first.`);
  });
}

/** Responds with the file at `target` in a folder. Throws `not_found` if there is none. */
export async function sendFile(reply: FastifyReply, folder: string, target: string): Promise<FastifyReply> {
  const { method, url, headers } = reply.request;
  const header = (name: string): string | undefined => headers[name]?.toString();

  const response = await serveFile(folder, { method, target, header });
  if (response === undefined)
    throw new HoldfastError('not_found', `There is no ${url.split('?', 1)[0]} here.`);
  return reply.code(response.status).headers(response.headers).send(response.body);
}
