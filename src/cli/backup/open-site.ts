import { dirname } from 'node:path';
import { loadTopology } from '../../operations/topology/index.ts';
import { DockerCompose } from '../compose/docker.ts';
import { type CommandInvocation, UsageError } from '../invocation.ts';
import { loadProject } from '../project.ts';
import { findConfigAndDataPaths } from '../workspace.ts';
import { ComposeDataLocation } from './compose-site.ts';
import { LocalDataFolderLocation } from './local-site.ts';
import type { ProjectDataLocation } from './site.ts';

/**
 * Returns the data location that the options select. If the config is invalid, prints the problems and
 * returns undefined.
 */
export async function openProjectDataLocation(
  invocation: CommandInvocation,
): Promise<ProjectDataLocation | undefined> {
  const { options, folder, environment } = invocation;
  if (options.compose) {
    if (options.withoutPostgresql)
      throw new UsageError('--without-postgresql does not apply to --compose.');

    const { configFile } = findConfigAndDataPaths(options, folder);
    const compose = new DockerCompose(configFile ? dirname(configFile) : folder, environment);
    // A Compose stack uses the config inside its image, so a missing or invalid config in this folder must
    // not prevent a backup.
    const loaded = configFile ? await loadTopology(configFile, { from: folder }) : undefined;
    return ComposeDataLocation.open(compose, loaded?.ok ? loaded.topology.processes : []);
  }
  const project = await loadProject(invocation);
  return project && new LocalDataFolderLocation(project, environment);
}
