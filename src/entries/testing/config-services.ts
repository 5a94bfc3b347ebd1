import { type StartServicesOptions, TestServices } from '../../application/api/testing/services.ts';
import { checkOptions, type KnownOptions } from '../../foundation/std/index.ts';
import { MultiServiceProcess, openProject, type ProjectConfigSource } from '../../servers/serve/index.ts';

export interface StartServicesFromConfigOptions extends StartServicesOptions {
  /** The folder that the paths in a config object are relative to. The default is the working folder. */
  readonly folder?: string | undefined;
}

const knownOptions: KnownOptions<StartServicesFromConfigOptions> = {
  env: true,
  database: true,
  folder: true,
};

/** Runs a whole config as `holdfast serve` does, on free ports and with empty databases. */
export async function startServicesFromConfig(
  source: ProjectConfigSource,
  options: StartServicesFromConfigOptions = {},
): Promise<TestServices> {
  checkOptions('startServices', options, knownOptions);
  const project = await openProject(source, options.folder);
  const services = new TestServices(options, new Set());

  await services.startTogether(async ({ host, environment, dataFolder, databaseFor }) => {
    const served = await MultiServiceProcess.start({
      ...project,
      // A test runs all services in its own process, including those that a deployment runs separately.
      topology: { ...project.topology, serve: undefined },
      ...{ host, environment, dataFolder, databaseFor },
      address: { host: '127.0.0.1', port: 0 },
    });
    return { services: [...served.services, served.front], stop: () => served.drain() };
  });
  return services;
}
