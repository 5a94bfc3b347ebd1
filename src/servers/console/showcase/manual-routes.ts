import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { withoutToken } from '../access.ts';
import { sendFile } from '../page-files.ts';
import { holdfastFolder } from './holdfast-folder.ts';
import { findLinkedFiles, isPublicFile } from './linked-files.ts';

const root = fileURLToPath(holdfastFolder);
const manualPrefix = '/manual';

/** Serves the manual, and below `project` the files that it links to, where its static site has them too. */
export function addManualRoutes(
  app: FastifyInstance,
  hasToken: (request: FastifyRequest) => boolean,
): void {
  let linked: Promise<ReadonlySet<string>> | undefined;
  const shownTo = async (request: FastifyRequest): Promise<string[]> => {
    linked ??= findLinkedFiles(root);
    const paths = [...(await linked)];
    return hasToken(request) ? paths : paths.filter(isPublicFile);
  };

  app.get('/api/linked-files', withoutToken, shownTo);

  app.get<{ Params: { '*': string } }>(
    `${manualPrefix}/project/*`,
    withoutToken,
    async (request, reply) => {
      const path = request.params['*'];
      const isShown = (await shownTo(request)).includes(path);
      if (!isShown) throw new HoldfastError('not_found', 'The manual has no such file.');
      return sendFile(reply, root, `/${encodeURI(path)}`);
    },
  );

  app.get(`${manualPrefix}/*`, withoutToken, ({ url }, reply) =>
    sendFile(reply, join(root, 'docs'), url.slice(manualPrefix.length)),
  );
}
