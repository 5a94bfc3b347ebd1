import { dirname } from 'node:path';
import { loadProject } from '../commands/project.ts';
import { DockerCompose } from '../compose/docker.ts';
import type { Invocation } from '../invocation.ts';
import { findWorkspace } from '../workspace.ts';
import { ComposeSite } from './compose-site.ts';
import type { Site } from './site.ts';
import { UpSite } from './up-site.ts';

/** Returns the site that the options select. Prints what is wrong with the config, and then returns none. */
export async function openSite(invocation: Invocation): Promise<Site | undefined> {
  const { options, folder, environment } = invocation;
  if (options.compose) {
    const { configFile } = findWorkspace(options, folder);
    return ComposeSite.open(new DockerCompose(configFile ? dirname(configFile) : folder, environment));
  }
  const project = await loadProject(invocation);
  return project && new UpSite(project, environment);
}
