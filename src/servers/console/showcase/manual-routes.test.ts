import Fastify from 'fastify';
import { afterAll, expect, it } from 'vitest';
import { addManualRoutes } from './manual-routes.ts';

const app = Fastify();
addManualRoutes(app, ({ headers }) => headers.token === 'yes');
app.setErrorHandler((error, _request, reply) => reply.code(error.code === 'not_found' ? 404 : 500).send());

afterAll(() => app.close());

it.each([
  ['a page of the manual', 'guides/echo.md', 200, 200],
  ["a system's design", 'project/systems/echo/README.md', 200, 200],
  ['the picture in that design', 'project/systems/echo/architecture.svg', 200, 200],
  ['a source file that a page links to', 'project/systems/echo/service-b/call-a.ts', 404, 200],
  ['a source file that no page links to', 'project/systems/echo/service-b/via.ts', 404, 404],
  ["a linked file that may hold the user's settings", 'project/compose.yaml', 404, 404],
  ['a path that leaves a linked folder', 'project/systems/..%2fpackage.json', 404, 404],
])('responds to a request for %s', async (_, path, withoutToken, withToken) => {
  const statusWith = async (token) =>
    (await app.inject({ url: `/manual/${path}`, headers: { token } })).statusCode;

  expect([await statusWith('no'), await statusWith('yes')]).toEqual([withoutToken, withToken]);
});

it('lists source files only for a visitor with the token', async () => {
  const listFor = async (token) =>
    (await app.inject({ url: '/api/linked-files', headers: { token } })).json();

  expect(await listFor('yes')).toContain('src/storage/cache/core/lru.ts');
  expect(await listFor('no')).toContain('systems/kvs/README.md');
  expect(await listFor('no')).not.toContain('src/storage/cache/core/lru.ts');
});
