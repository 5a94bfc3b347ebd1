// A project for testing how services authenticate each other with mTLS certificates. Every service runs this
// module, which selects its behaviour by the service's name.

import * as z from 'zod';
import { defineApi, implement } from '../../application/api/index.ts';
import { defineEvent } from '../../application/events/index.ts';
import { callerOf, defineService, serveRoutes } from '../../application/service/index.ts';
import { defineSaga } from '../../application/transactions/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { Calls } from '../../network/calls/index.ts';
import { linkMagic } from '../../network/link/index.ts';

const Charged = defineEvent('payments.charged', z.object({ cents: z.int() }));
const seen = z.object({ caller: z.string().optional(), isOverLink: z.boolean() });

const Payments = defineApi('payments', {
  charge: { callers: ['orders'], output: seen },
  rates: { output: seen },
  whoami: { auth: 'required', output: z.string() },
});

const relay = {
  http: 'GET /try/:what',
  input: z.object({ what: z.string() }),
  output: z.unknown(),
} as const;
const pay = defineSaga('pay', z.object({})).remote('hold', { service: 'payments' });

const describe = ({
  caller,
  socket,
}: {
  caller?: string | undefined;
  socket: { remoteAddress: unknown };
}) => ({
  caller,
  isOverLink: socket.remoteAddress === undefined,
});

const payments = () =>
  implement(Payments, {
    allow: { users: ['orders'], actions: ['orders'], events: ['orders'] },
    publishes: [Charged],
    link: true,
    actions: () => ({ hold: { run: ({ tx }) => tx.publish(Charged, { cents: 5 }) } }),
    handlers: {
      charge: (_, { request }) => describe(request),
      rates: (_, { request }) => describe(request),
      whoami: (_, { user }) => user.id,
    },
    http(app, { requireKey, requireCaller }) {
      app.get('/own', { onRequest: requireKey }, callerOf);
      app.get('/for-mail', { onRequest: requireCaller('mail') }, callerOf);
    },
  });

/** Like a replica, it uses plain links for a protocol of its own, and takes calls on the same port. */
const stock = () =>
  defineService({
    name: 'stock',
    allow: { connections: ['mail'] },
    async http(app, context) {
      context.acceptConnections(linkMagic, (connection) => {
        context.log.info('own protocol reached');
        connection.destroy();
        return { received() {}, closed() {} };
      });
      const handle = async () => ({ status: 200, body: {} });
      await serveRoutes(app, context, [{ method: 'GET', path: '/ledger', callers: ['orders'], handle }]);
    },
  });

async function readLedger(calls: Calls) {
  const { status, headers } = await calls.request('stock', { path: '/ledger', route: '/ledger' });
  return { status, isOverLink: headers.date === undefined };
}

/**
 * Defines a service that performs the action named in the request, and responds with the result or the
 * error's message.
 */
function client(name: string) {
  const received: number[] = [];
  return implement(defineApi(name, { relay }), {
    uses: { payments: Payments },
    sagas: { pay },
    consumers: { count: { on: Charged, effect: ({ payload }) => received.push(payload.cents) } },
    handlers: {
      async relay({ what }, { payments, sagas, calls }) {
        try {
          if (what === 'charge' || what === 'rates') return await payments[what]();
          if (what === 'whoami') return await payments.whoami(undefined, { user: { id: 'ada' } });
          if (what === 'ledger') return await readLedger(calls);
          if (what === 'events') return received;
          return await sagas.pay.start({});
        } catch (error) {
          if (error instanceof HoldfastError) return `${error.code}: ${error.message}`;
          throw error;
        }
      },
    },
  });
}

const name = process.env.HOLDFAST_SERVICE ?? '';
const servers = { payments, stock };
export default name === 'payments' || name === 'stock' ? servers[name]() : client(name);
