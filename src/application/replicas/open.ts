import type { FastifyInstance } from 'fastify';
import { checkOptions, HoldfastError, type KnownOptions, toAll } from '../../foundation/std/index.ts';
import { linkMagic } from '../../network/link/index.ts';
import type { CausalStore, CausalStoreOptions, StoreEvent } from '../../storage/causal-store/index.ts';
import type { JournalEvent } from '../../storage/journal/index.ts';
import { countEvents, watchCausalStore, watchReplicatedLog } from '../../storage/metrics/index.ts';
import type { LogStatus, ReplicatedLog, ReplicatedLogOptions } from '../../storage/replicated-log/index.ts';
import type { ServiceContext } from '../service/index.ts';
import { deletedJournalProblem } from './journal-events.ts';
import { logRaftEvents } from './log-events.ts';
import { addLogRoutes, replicaStatusPath } from './log-routes.ts';
import { replicaMembershipOf } from './membership.ts';
import { NumberedReplicaFolder } from './replica-folder.ts';
import { logCausalStoreEvents } from './store-events.ts';

const awaitsFirstCopy = 'This replica is new, and waits for a copy of the data from its peers.';
const checkDisk = 'It is read again at the next start; if that fails too, check the disk.';

interface FatalOption {
  /** Called when the journal can no longer be trusted. It must end the process, as the default does. */
  readonly onFatal?: (() => void) | undefined;
}

type Provided = 'host' | 'clusterKey' | 'handleTraced' | 'observe' | 'fatal';

/**
 * Without `address`, the replica's address, members and folder come from the environment. Without `name`, the
 * store has the service's name.
 */
export type StoreOptions = FatalOption & Partial<Omit<CausalStoreOptions, Provided>>;

/** Without `id`, the replica's id, members and folder come from the environment. */
export type LogOptions = FatalOption &
  Pick<ReplicatedLogOptions, 'machine'> &
  Partial<Omit<ReplicatedLogOptions, Provided>>;

const storeOptions: KnownOptions<StoreOptions> = {
  name: true,
  address: true,
  members: true,
  folder: true,
  group: true,
  causalWaitMs: true,
  antiEntropyMs: true,
  quotaBytes: true,
  segmentBytes: true,
  buffers: true,
  watch: true,
  onFatal: true,
};

/**
 * Opens a replica of a causal store in a service: on the service's port, with its logs, metrics and traces,
 * until it stops. Rejects with `failed_precondition` if the name is invalid, or the journal cannot be opened.
 */
export async function openStore(
  app: FastifyInstance,
  context: ServiceContext,
  options: StoreOptions = {},
): Promise<CausalStore> {
  checkOptions('openStore', options, storeOptions);
  const { openCausalStore } = await import('../../storage/causal-store/index.ts');

  const listed = options.address === undefined ? replicaMembershipOf(context) : undefined;
  const numberedFolder = listed && NumberedReplicaFolder.of(context.host.disk, listed);
  await numberedFolder?.refuseIfRenumbered();

  const { address, folder, members } = listed ?? options;
  const addresses = members?.map((member) => (typeof member === 'string' ? member : member.address)) ?? [];
  if (addresses.length > 0) requireClusterKey(context);

  const reportReadiness = createReadinessReporter(context);
  const observe = toAll(logCausalStoreEvents(context.log), countEvents(context.meter), reportReadiness);
  const name = options.name ?? context.name;
  const { onFatal: _onFatal, ...settings } = options;
  const all = { ...settings, name, address: address ?? '', members: addresses, folder, observe };

  const store = await new Promise<CausalStore>((resolve, reject) =>
    openCausalStore({ ...all, ...providedBy(context, options) }, (opened) =>
      opened.ok ? resolve(opened.store) : reject(new HoldfastError('failed_precondition', opened.message)),
    ),
  );

  watchCausalStore(context.meter, store);
  if (addresses.length > 0) {
    context.acceptConnections(linkMagic, (connection) => store.accept(connection));
    const status = () => ({
      ...store.status(),
      isReady: store.isReady,
      usedBytes: store.usedBytes,
      quotaBytes: options.quotaBytes,
    });
    app.get(replicaStatusPath, { onRequest: context.requireKey }, status);
  }
  app.addHook('onClose', () => new Promise<void>((resolve) => store.close(resolve)));
  await numberedFolder?.recordAddress();
  return store;
}

function createReadinessReporter(context: ServiceContext): (event: StoreEvent | JournalEvent) => void {
  let copyProblem: string | undefined;
  let diskProblem: string | undefined;
  let journalProblem: string | undefined;

  return (event) => {
    if (event.type === 'readiness') copyProblem = event.isReady ? undefined : awaitsFirstCopy;
    else if (event.type === 'disk-health') diskProblem = event.problem;
    else if (event.type === 'deleted') journalProblem = deletedJournalProblem;
    else return;

    context.setNotReady?.(journalProblem ?? diskProblem ?? copyProblem);
  };
}

const logOptions: KnownOptions<LogOptions> = {
  machine: true,
  id: true,
  members: true,
  folder: true,
  onStatus: true,
  segmentBytes: true,
  buffers: true,
  recallPatienceMs: true,
  watch: true,
  onFatal: true,
};

/** Opens a replica of a replicated log in a service, as `openStore` does for a causal store. */
export async function openLog(
  app: FastifyInstance,
  context: ServiceContext,
  options: LogOptions,
): Promise<ReplicatedLog> {
  checkOptions('openLog', options, logOptions);
  requireClusterKey(context);
  const { openReplicatedLog } = await import('../../storage/replicated-log/index.ts');

  const {
    id = 0,
    members = [],
    folder,
  } = options.id === undefined ? replicaMembershipOf(context) : options;
  const address = members.find((member) => member.id === id)?.address;
  const numberedFolder = NumberedReplicaFolder.of(context.host.disk, { id, address, folder });
  await numberedFolder?.refuseIfRenumbered();

  let journalProblem: string | undefined;
  const reportDeletion = ({ type }: { readonly type: string }): void => {
    if (type !== 'deleted') return;
    journalProblem = deletedJournalProblem;
    context.setNotReady?.(journalProblem);
  };
  const observe = toAll(logRaftEvents(context.log), countEvents(context.meter), reportDeletion);
  const onStatus = (status: LogStatus): void => {
    context.setNotReady?.(journalProblem ?? (status.isReady ? undefined : status.problem));
    options.onStatus?.(status);
  };
  const { onFatal: _onFatal, ...settings } = options;
  const all = { ...settings, id, members, folder, observe, onStatus };

  const log = await new Promise<ReplicatedLog>((resolve, reject) =>
    openReplicatedLog({ ...all, ...providedBy(context, options) }, (opened) =>
      opened.ok ? resolve(opened.log) : reject(new HoldfastError('failed_precondition', opened.message)),
    ),
  );

  watchReplicatedLog(context.meter, log);
  context.acceptConnections(linkMagic, (connection) => log.accept(connection));
  addLogRoutes(app, context, log, address);
  app.addHook('onClose', () => new Promise<void>((resolve) => log.close(resolve)));
  await numberedFolder?.recordAddress();
  return log;
}

/** Without a key, the replicas could either not reach each other, or be joined by any client. */
function requireClusterKey({ name, env }: ServiceContext): void {
  if (!env.hasMadeUpKey) return;
  const text = `Other machines can reach ${env.host}, so the replicas of ${name} need CLUSTER_KEY. Set it.`;
  throw new HoldfastError('failed_precondition', text);
}

function providedBy(
  { host, env, log, handleMessage }: ServiceContext,
  { onFatal = () => process.exit(1) }: FatalOption,
): Pick<ReplicatedLogOptions, Exclude<Provided, 'observe'>> {
  const fatal = (message: string, advice = checkDisk): void => {
    log.fatal({ error: `The journal can no longer be trusted: ${message} ${advice}` });
    onFatal();
  };
  return { host, clusterKey: env.clusterKey, handleTraced: handleMessage, fatal };
}
