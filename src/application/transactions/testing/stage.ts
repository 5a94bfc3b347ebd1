import { onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { keyHeader } from '../../../foundation/std/index.ts';
import type { Migrations } from '../../../storage/database/index.ts';
import type { TestPlace } from '../../../storage/database/testing/index.ts';
import { defineService, type ServiceContext, startService } from '../../service/index.ts';
import { freePort } from '../../service/testing/index.ts';
import { type Action, openCoordinator, openParticipant, type TransactionDefinitions } from '../index.ts';

export interface TransactionFixtureParts {
  readonly migrations?: Migrations;
  readonly actions?: Record<string, Action>;
  readonly transactions?: TransactionDefinitions;
  /** How far the instance's wall clock is ahead. */
  readonly aheadMs?: number;
  /**
   * Whether this is an additional instance of the service. It listens on a separate port, which other
   * services do not call.
   */
  readonly isFurther?: boolean;
}

/** Real services on one database, which find each other at fixed ports. */
export async function openTransactionFixture(newPlace: () => Promise<TestPlace>, names: readonly string[]) {
  const place = await newPlace();
  onTestFinished(() => place.remove());
  const ports = new Map<string, number>();
  for (const name of names) ports.set(name, await freePort());
  const addresses = Object.fromEntries(
    [...ports].map(([name, port]) => [name, `http://127.0.0.1:${port}`]),
  );
  const env = { ...place.env, HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent', CLUSTER_KEY: 'test-key' };

  return async function start(name: string, parts: TransactionFixtureParts) {
    const { migrations = [], actions, transactions, aheadMs = 0, isFurther } = parts;
    const opened = {};
    const warnings: unknown[] = [];
    const definition = defineService({
      name,
      database: { migrations },
      addresses: () => addresses,
      limits: { drainNoticeMs: 0, drainQuietMs: 0 },
      async http(app, given: ServiceContext) {
        const warn = (fields: unknown) => void warnings.push(fields);
        const context = { ...given, log: { ...given.log, info() {}, warn, error: warn } };
        const guard = actions && (await openParticipant(app, context, actions));
        const clients = transactions && (await openCoordinator(app, context, transactions));
        Object.assign(opened, { guard, ...clients, database: context.database });
      },
    });
    const { clock: real, ...rest } = nodeHost({ faultsAllowed: false });
    const clock = {
      nowMs: () => real.nowMs(),
      wallMs: () => real.wallMs() + aheadMs,
      setTimer: (delayMs, fire) => real.setTimer(delayMs, fire),
    };
    const host = { ...rest, clock };
    const service = await startService(definition, { host, env, port: isFurther ? 0 : ports.get(name) });
    onTestFinished(() => service.drain(100));
    const send = (path: string, json?: unknown, key = env.CLUSTER_KEY) =>
      fetch(`${service.address}${path}`, {
        headers: { [keyHeader]: key, 'content-type': 'application/json' },
        ...(json !== undefined && { method: 'POST', body: JSON.stringify(json) }),
      });
    return { ...opened, warnings, send, stop: () => service.drain(100) };
  };
}
