import { admitsLabClients, type ServiceContext, type Variables } from '../../application/service/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { Logger } from '../../foundation/telemetry/index.ts';
import {
  EmbeddedStore,
  RedisStore,
  type RegistryStore,
  redisAddress,
  type StoreEvent,
} from '../../network/registry/index.ts';
import type { RegistrationStore } from './classic/enrolments.ts';
import { RedisRegistrationStore } from './classic/redis-enrolments.ts';

export interface RegistryStoreSettings {
  /**
   * How long after its start the registry treats its instance list as incomplete. The default is one lease
   * duration.
   */
  readonly warmingMs?: number | undefined;
  /** The number of changes that are kept so that a watcher can resume after reconnecting. */
  readonly historyMax?: number | undefined;
}

export interface OpenedRegistryStore {
  readonly store: RegistryStore;
  /**
   * Set if the store also keeps the registrations from `POST /register`. Otherwise they are stored
   * separately.
   */
  readonly enrolments: RegistrationStore | undefined;
}

/**
 * Opens the configured store: Redis where a variable names one, else this process's memory. Throws
 * `invalid_argument` when a variable is wrong.
 */
export async function openRegistryStore(
  context: ServiceContext,
  settings: RegistryStoreSettings,
): Promise<OpenedRegistryStore> {
  const { host, log, env } = context;
  const observe = (event: StoreEvent) => logStore(event, log);
  const url = redisUrlOf(env.variables);
  if (url === undefined) {
    return { store: new EmbeddedStore({ ...settings, host, observe }), enrolments: undefined };
  }
  const prefix = env.variables.HOLDFAST_REDIS_PREFIX?.trim() ?? '';
  const configured = redisAddress(url, prefix === '' ? undefined : prefix);
  // What was registered without the key under `--lab` must get no passwords after it.
  const address = admitsLabClients(env)
    ? { ...configured, prefix: `${configured.prefix}lab:` }
    : configured;
  log.info('leases and registrations are kept in Redis', { redis: address.shown, prefix: address.prefix });
  const store = new RedisStore({ ...settings, host, address, observe });
  // Wait for the list to load before the port opens. The registry still starts if Redis is down, since it may
  // become available later.
  await store.begun();
  const enrolments = new RedisRegistrationStore(store, (putBack) => {
    const error = `Redis had lost the classic registrations: ${putBack} were put back.`;
    log.warn({ error });
  });
  return { store, enrolments };
}

function redisUrlOf(variables: Variables): string | undefined {
  const url = variables.HOLDFAST_REGISTRY_REDIS_URL?.trim();
  if (url) return url === 'none' ? undefined : url;

  // Registries that were meant to share this Redis would each list only their own instances.
  if (variables.REDIS_URL?.trim()) {
    const remedy = "Set HOLDFAST_REGISTRY_REDIS_URL to that URL, or to none if it is the application's.";
    throw new HoldfastError('invalid_argument', `The registry does not read REDIS_URL. ${remedy}`);
  }
  return undefined;
}

function logStore(event: StoreEvent, log: Logger): void {
  switch (event.type) {
    case 'changed': {
      const { change } = event;
      if (change.kind === 'put') {
        const { id, host, port, state } = change.instance;
        log.info('listed', { of: change.service, instance: id, address: `${host}:${port}`, state });
      } else {
        log.info('dropped', { of: change.service, instance: change.id, why: change.why });
      }
      return;
    }
    case 'expiry-held': {
      const lost = `${event.silent} of ${event.total} instances fell silent together`;
      log.warn({ error: `${lost}: kept for up to ${event.holdMs / 1000} s, in case it is the network.` });
      return;
    }
    case 'expiry-released': {
      const lost = `${event.silent} of ${event.total} instances stayed silent`;
      log.warn({ error: `${lost}: those with expired leases are removed.` });
      return;
    }
    case 'stalled': {
      const gap = `${Math.round(event.gapMs)} ms`;
      log.warn({ error: `The registry did not run for ${gap}: every lease was extended by that time.` });
      return;
    }
    case 'began':
      log.warn({
        error: 'Redis is new to the registry, or was restarted: watchers get the whole list again.',
        epoch: event.epoch,
      });
      return;
    case 'store-reached':
      log.info('Redis is reached');
      return;
    case 'store-lost':
      log.warn({ error: event.why });
      return;
  }
}
