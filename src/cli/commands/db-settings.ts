import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fillVariables, type ProcessSpec } from '../../operations/topology/index.ts';
import {
  dataDirOf,
  dataHomeOf,
  findCopiedFile,
  listDataClaims,
  readDatabaseRecord,
} from '../../storage/data-folder/index.ts';
import { databaseOwnersOf } from '../backup/site.ts';
import type { CommandInvocation } from '../invocation.ts';
import type { LoadedProject } from '../project.ts';
import { processSpecsByService } from '../service-specs.ts';

/**
 * Fills in placeholder ports. Nothing listens on them, but a service may check that its addresses are valid.
 */
export const withPlaceholderPorts = (specs: readonly ProcessSpec[]): ProcessSpec[] =>
  specs.map((spec, index) => ({ ...spec, port: spec.port || index + 1 }));

export const serviceSpecsOf = ({
  topology,
  dataFolder,
}: LoadedProject): Promise<Map<string, ProcessSpec>> =>
  processSpecsByService(withPlaceholderPorts(topology.processes), dataFolder);

/** Returns the variables that select each database of the config, by the name under which it is recorded. */
export async function databaseOwnerVariablesOf(
  project: LoadedProject,
  environment: NodeJS.ProcessEnv,
): Promise<Map<string, NodeJS.ProcessEnv>> {
  const services = await serviceSpecsOf(project);
  const entries = [...databaseOwnersOf(project.topology)].map(([name, written]) => {
    const spec = services.get(name) ?? written;
    const own = placeVariablesOf(spec, project, environment, name);
    return [name, { ...environment, ...spec.env, ...own }] as const;
  });
  return new Map(entries);
}

/** Returns the variables that select the database of a service that the config does not list. */
export function unlistedVariablesOf(
  service: string,
  { dataFolder, environment }: CommandInvocation,
  dataDir: string | undefined,
): NodeJS.ProcessEnv {
  return {
    HOLDFAST_SERVICE_DATA: dataDir ?? join(dataFolder, 'data', service),
    ...environment,
    HOLDFAST_DATA_FOLDER: dataFolder,
    HOLDFAST_DEFAULT_FOLDER: dataDir === undefined ? dataFolder : undefined,
  };
}

/**
 * Returns the variables with which the service would select its database. `up` ignores DATA_DIR and the
 * settings of a deployment, whereas `serve` and `run` follow them.
 */
export function placeVariablesOf(
  spec: Pick<ProcessSpec, 'service' | 'env' | 'deploy'>,
  { topology, configFile, dataFolder }: LoadedProject,
  environment: NodeJS.ProcessEnv,
  owner = spec.service,
): NodeJS.ProcessEnv {
  const { service } = spec;
  const folderOfUp = join(dataFolder, 'data', service);
  const ofUp = { HOLDFAST_DATA_FOLDER: dataFolder, HOLDFAST_SERVICE_DATA: folderOfUp };
  if (isUpRunning(dataFolder)) return ofUp;

  const dataDir = dataDirOf(environment, dirname(configFile));
  const hasFileIn = (folder: string): boolean => existsSync(join(folder, `${owner}.sqlite`));
  const isKnownIn = (folder: string): boolean =>
    hasFileIn(folder) || readDatabaseRecord({ dataFolder, dataDir: folder }, owner) !== undefined;
  const hasFileOfUp = (): boolean =>
    hasFileIn(folderOfUp) ||
    findCopiedFile({ dataFolder }, owner, join(folderOfUp, `${owner}.sqlite`)) !== undefined;
  const usesDataDir = dataDir !== undefined && (isKnownIn(dataDir) || !hasFileOfUp());
  const data = usesDataDir ? dataDir : folderOfUp;

  const written = topology.processes.find((each) => each.service === service) ?? spec;
  const postgres = environment.HOLDFAST_POSTGRES;
  const own = fillVariables({ ...written.env, ...(postgres && written.deploy?.env) }, { postgres, data });
  return {
    ...ofUp,
    HOLDFAST_SERVICE_DATA: data,
    HOLDFAST_DEFAULT_FOLDER: dataDir === undefined ? dataFolder : undefined,
    DATABASE_URL: own.DATABASE_URL ?? environment.DATABASE_URL,
    DATABASE_FILE: own.DATABASE_FILE ?? environment.DATABASE_FILE,
  };
}

/** Like `placeVariablesOf`. If the shell lacks the service's DATABASE_FILE, the record supplies it. */
export function databaseVariablesOf(
  spec: ProcessSpec,
  project: LoadedProject,
  environment: NodeJS.ProcessEnv,
): NodeJS.ProcessEnv {
  const variables = placeVariablesOf(spec, project, environment);
  const home = dataHomeOf(variables);
  if (isUpRunning(project.dataFolder) || variables.DATABASE_FILE || home === undefined) return variables;

  const recorded = readDatabaseRecord(home, spec.service)?.location;
  const hasLastFile = recorded !== undefined && 'file' in recorded && existsSync(recorded.file);
  return hasLastFile ? { ...variables, DATABASE_FILE: recorded.file } : variables;
}

const isUpRunning = (dataFolder: string): boolean =>
  listDataClaims(dataFolder).some(({ command }) => command === 'up');
