import { dirname } from 'node:path';
import {
  askLocalServe,
  type LocalServeStatus,
  localServePaths,
  registeredProcesses,
} from '../../operations/control/index.ts';
import { type DataClaim, dataDirOf, listDataClaims } from '../../storage/data-folder/index.ts';
import type { CommandInvocation } from '../invocation.ts';
import type { RunningCluster } from './cluster.ts';

interface LocalServe extends LocalServeStatus {
  readonly address: string;
  readonly pid: number | null;
}

/**
 * Returns the `holdfast serve` processes that use this data and respond, the one with the routes first.
 * Rejects if there are some and none responds.
 */
export async function findLocalServes({
  dataFolder,
  configFile,
  folder,
  environment,
}: CommandInvocation): Promise<LocalServe[]> {
  const dataDir = dataDirOf(environment, configFile === undefined ? folder : dirname(configFile));
  const claims = listDataClaims(dataDir ?? dataFolder);
  const outcomes = await Promise.allSettled(claims.map(statusOf));

  const found = outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? outcome.value : []));
  const failure = outcomes.find((outcome) => outcome.status === 'rejected');
  if (found.length === 0 && failure !== undefined) throw failure.reason;

  const rankOf = ({ services }: LocalServe): number =>
    services.some(({ name }) => name === 'gateway') ? 0 : 1;
  return found.sort((one, other) => rankOf(one) - rankOf(other) || one.since.localeCompare(other.since));
}

async function statusOf({ operatorAddress: address, pid }: DataClaim): Promise<LocalServe[]> {
  if (address === undefined) return [];
  return [
    {
      ...(await askLocalServe<LocalServeStatus>(address, localServePaths.status)),
      address,
      pid: pid ?? null,
    },
  ];
}

/**
 * Lists the services of the local `holdfast serve` processes. Copies without a configured key each have their
 * own, and `key` is that of the first rows, which can respond for all copies.
 */
export async function attachToLocalServes(
  invocation: CommandInvocation,
): Promise<RunningCluster | undefined> {
  const serves = await findLocalServes(invocation);
  const [first] = serves;
  if (first === undefined) return undefined;

  const rows = serves.map(async ({ address: served, clusterKey: key, pid }) => {
    const listed = await registeredProcesses({ served, key, registries: [], collector: undefined });
    return listed.map((row) => ({ ...row, pid }));
  });
  return { processes: (await Promise.all(rows)).flat(), key: first.clusterKey };
}
