import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { steadyHost } from '../../foundation/host/testing/index.ts';
import { newSqlite } from '../../storage/database/testing/index.ts';
import { defineEvent, withEvents } from '../events/index.ts';
import { defineJob, withJobs } from '../jobs/index.ts';
import { openLog } from '../replicas/index.ts';
import { defineService, internalPrefix, startService } from '../service/index.ts';
import { openCoordinator, openParticipant } from '../transactions/index.ts';

const machine = { apply: () => new Uint8Array(), snapshot: () => () => undefined, restore() {} };

/** A service with each part of the platform that adds routes. */
function serviceWithEveryPart() {
  const service = defineService({
    name: 'shop',
    database: { migrations: [] },
    async http(app, context) {
      await openParticipant(app, context, {});
      await openCoordinator(app, context, {});
      await openLog(app, context, { id: 1, members: [{ id: 1, address: '127.0.0.1:1' }], machine });
    },
  });
  const publishing = withEvents(service, { publishes: [defineEvent('shop.opened', z.int())] });
  return withJobs(publishing, { jobs: { work: { on: defineJob('work', z.int()), effect() {} } } });
}

/** Returns a list that receives the internal routes of the services that the test starts. */
function recordInternalRoutes() {
  const routes = [];
  function record({ fastify }) {
    fastify.addHook('onRoute', ({ method, url }) => {
      if (url.startsWith(internalPrefix) && method !== 'HEAD') routes.push({ method, url });
    });
  }
  subscribe('fastify.initialization', record);
  onTestFinished(() => void unsubscribe('fastify.initialization', record));
  return routes;
}

it('every internal route of the platform needs the cluster key, even in a lab', async () => {
  const routes = recordInternalRoutes();
  const place = await newSqlite();
  onTestFinished(() => place.remove());
  const env = {
    ...place.env,
    HOLDFAST_REGISTRY: 'none',
    HOLDFAST_LAB: 'on',
    LOG_LEVEL: 'silent',
    CLUSTER_KEY: 'the-key-of-this-test',
  };
  const service = await startService(serviceWithEveryPart(), { host: steadyHost(), env });
  onTestFinished(() => service.drain(0));

  const open = [];
  for (const { method, url } of routes) {
    const path = url.replaceAll(/:[^/]+/g, '0123456789abcdef');
    const response = await fetch(service.address + path, { method });
    await response.body?.cancel();
    if (response.status !== 401) open.push(`${method} ${url}`);
  }

  expect(routes).toContainEqual({ method: 'POST', url: `${internalPrefix}faults` });
  expect(open).toEqual([]);
});
