import type { FastifyInstance } from 'fastify';
import { HoldfastError, readAddress } from '../../foundation/std/index.ts';
import type { Change, ChangeResult, LogStatus, ReplicatedLog } from '../../storage/replicated-log/index.ts';
import { internalPrefix, type ServiceContext } from '../service/index.ts';

/** @internal */
export const replicaStatusPath = `${internalPrefix}replica`;
/** @internal */
export const replicaMembersPath = `${replicaStatusPath}/members`;

/** @internal A replica's status, with the address at which its peers reach it. */
export interface ReplicaStatusResponse extends LogStatus {
  readonly address: string | undefined;
}

/** Adds the operator's routes: a replica's status, and changes of the members. */
export function addLogRoutes(
  app: FastifyInstance,
  { requireKey }: ServiceContext,
  log: ReplicatedLog,
  address: string | undefined,
): void {
  const guard = { onRequest: requireKey };
  app.get(replicaStatusPath, guard, (): ReplicaStatusResponse => ({ ...log.status(), address }));
  app.post(replicaMembersPath, guard, ({ body }) => {
    const change = parseChange(body);
    return new Promise<ChangeResult>((done) => log.changeMembers(change, done));
  });
}

function parseChange(body: unknown): Change {
  const { kind, id, address } = (body ?? {}) as Record<string, unknown>;
  const isAddress = typeof address === 'string' && readAddress(address) !== undefined;
  if (kind === 'add' && typeof id === 'number' && isAddress) return { kind, id, address };
  if (kind === 'remove' && typeof id === 'number') return { kind, id };

  const text = 'Send {"kind":"add","id":4,"address":"host:port"} or {"kind":"remove","id":4}.';
  throw new HoldfastError('invalid_argument', text);
}
