import type { IncomingMessage } from 'node:http';
import type { FastifyInstance } from 'fastify';
import { Gateways, Passwords, type SigningKeys } from 'holdfast/identity';
import type { ServiceContext } from 'holdfast/service';
import { openParticipant } from 'holdfast/transactions';
import { logged } from '../deletion/logged.ts';
import { Accounts } from './accounts.ts';
import { Attempts } from './attempts.ts';
import { Callers } from './callers.ts';
import { Changes } from './changes.ts';
import { deletionActions } from './deletion.ts';
import { limits } from './limits.ts';
import { Revocations } from './revocations.ts';
import type { Tables } from './schema.ts';
import { openKeys } from './signing-keys.ts';
import { Users } from './users.ts';

/** The components of an instance. */
export interface Authen {
  readonly users: Users;
  readonly accounts: Accounts;
  readonly callers: Callers;
  readonly keys: SigningKeys;
  readonly changes: Changes;
  /** Where a request comes from, for counting attempts. */
  readonly addressOf: (request: IncomingMessage) => string;
  close(): Promise<void>;
}

export async function openAuthen(
  app: FastifyInstance,
  context: ServiceContext<Tables>,
  memoryKib: number = limits.argon2.memoryKib,
): Promise<Authen> {
  const { clock, random } = context.host;
  const { database } = context;
  const keys = await openKeys(database, clock);
  const changes = new Changes(database, clock);
  const announce = async (userId: number): Promise<void> => {
    await users.noteErased(userId);
    await revocations.told();
  };
  const guard = await openParticipant(app, context, logged(deletionActions(clock, announce), context.log));
  const users: Users = new Users(database, changes, guard);
  await users.fillKeys();
  const attempts = new Attempts(database, clock);
  const gateways = new Gateways(context);
  const passwords = new Passwords(random, { ...limits.argon2, memoryKib });
  const callers = new Callers({ users, keys, gateways }, context);
  const revocations = new Revocations(changes, gateways, context);
  const endUpkeep = keepUp(context, async () => {
    await keys.refresh();
    await attempts.removeOld();
    await users.fillKeys();
  });
  return {
    users,
    accounts: new Accounts({ users, passwords, attempts, keys, revocations, clock }),
    callers,
    keys,
    changes,
    addressOf: (request) => gateways.clientOf(request),
    async close() {
      endUpkeep();
      gateways.close();
      await revocations.close();
    },
  };
}

/** Runs the maintenance tasks periodically, in sequence. The next run makes up for a failed one. */
function keepUp({ host: { clock }, log }: ServiceContext, work: () => Promise<void>): () => void {
  let isOver = false;
  const next = () =>
    clock.setTimer(limits.upkeepMs, async () => {
      await work().catch((error: unknown) => {
        if (!isOver) log.error({ status: 'upkeep failed', error });
      });
      if (!isOver) timer = next();
    });
  let timer = next();
  return () => {
    isOver = true;
    timer.cancel();
  };
}
