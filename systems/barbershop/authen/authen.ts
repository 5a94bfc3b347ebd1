import type { Scope } from 'holdfast';
import type { Handlers } from 'holdfast/api';
import { Passwords } from 'holdfast/identity';
import { isLabMode, type ServiceContext } from 'holdfast/service';
import type { Guard } from 'holdfast/transactions';
import type { AuthenApi } from '../contracts/authen.ts';
import type { BookingApi } from '../contracts/booking.ts';
import { scrubBeforeStop } from '../deletion/scrub.ts';
import type { mailVariables } from '../mail/settings.ts';
import { forgetDevicesAfterRestore } from '../restored-devices.ts';
import { openIdentityVerifier } from '../tokens.ts';
import { AccountLifecycle, type SignedInUser } from './accounts.ts';
import { SignInAttemptLimiter } from './attempts.ts';
import { UserChangeFeed } from './changes.ts';
import type { AuthenEnvironment } from './environment.ts';
import { limits } from './limits.ts';
import { TokenRevocationNotifier } from './revocations.ts';
import type { AuthenTables } from './schema.ts';
import { openShop } from './shop.ts';
import { openSigningKeys } from './signing-keys.ts';
import { UserRepository } from './users.ts';

export type AuthenStartContext = ServiceContext<AuthenTables> & { readonly guard: Guard<AuthenTables> };

/** The components of one instance of the authen service. */
export type AuthenComponents = Awaited<ReturnType<typeof createAuthenComponents>>;

export type AuthenContext = Scope<
  { booking: typeof BookingApi },
  AuthenTables,
  typeof mailVariables,
  Record<never, never>,
  AuthenComponents
>;
export type AuthenHandlers = Handlers<typeof AuthenApi, AuthenContext, AuthenTables, SignedInUser>;

export async function createAuthenComponents(
  context: AuthenStartContext,
  { sleepS, isServed, passwordMemoryKib: memoryKib = limits.argon2.memoryKib }: AuthenEnvironment,
) {
  const { clock, random } = context.host;
  const { database, guard } = context;
  const nowMs = (): number => Math.floor(clock.wallMs());
  const isReal = isServed || context.env.variables.HOLDFAST_PRODUCTION === 'true';
  await openShop(database, isReal ? 'managed' : 'open', isLabMode(context.env));
  const keys = await openSigningKeys(database, clock, context.restoreId);
  await forgetDevicesAfterRestore(context, 'remembered_devices');
  const changes = new UserChangeFeed(database, clock);
  const users = new UserRepository(database, changes, guard);
  await users.fillKeys();
  const identities = openIdentityVerifier(context, {
    claimed: (id) => users.find(id),
    // Look the user up in the database, so that an ended session is rejected at once, even if a gateway still
    // accepts it.
    holder: ({ id }) => users.find(id),
    keys: async () => keys.publicKeys,
  });
  const { gateways } = identities;
  const attempts = new SignInAttemptLimiter(database, clock);
  const passwords = new Passwords(random, { ...limits.argon2, memoryKib });
  const revocations = new TokenRevocationNotifier(changes, gateways, context);
  const accounts = new AccountLifecycle({ users, passwords, attempts, keys, revocations, clock });
  const endUpkeep = keepUp(context, async () => {
    await keys.refresh();
    await attempts.removeOld();
    await database
      .deleteFrom('links')
      .where('expires_at_ms', '<=', nowMs() - limits.expiredLinkKeptMs)
      .execute();
    await users.fillKeys();
  });
  async function close(): Promise<void> {
    endUpkeep();
    changes.close();
    identities.close();
    await revocations.close();
    await scrubBeforeStop(context);
  }
  return {
    users,
    accounts,
    attempts,
    passwords,
    revocations,
    nowMs,
    identities,
    keys,
    changes,
    sleepMs: sleepS * 1_000,
    close,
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
