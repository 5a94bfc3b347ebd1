/** Limits of a topology. */
export const limits = {
  systemsMax: 64,
  servicesMax: 256,
  instancesMax: 64,
  routesMax: 1024,
  commandsMax: 64,
  loadOptionsMax: 64,
  nameLengthMax: 40,
  portMax: 65_535,
  weightMax: 1_000,
  zoneLengthMax: 64,
  /** The maximum number of methods, headers, origins or addresses in one list. */
  listLengthMax: 256,
  /** Maximum rate per second, and maximum burst, of a rate limit. */
  rateMax: 1_000_000,
  loadAlertPerSMax: 10_000,
  /** These match the limits in network/calls/limits.ts. */
  timeoutMsMax: 3_600_000,
  attemptsMax: 3,
  ejectAfterFailuresMax: 100,
  inFlightMax: 4_096,
  queueLengthMax: 16_384,
  /** Maximum files followed to locate an error: the config, a system, and files that it takes data from. */
  filesFollowedMax: 20,
  /** The interval between requests of a default drill client, and the timeout of each. */
  probePeriodMs: 20,
  probeTimeoutMs: 10_000,
} as const;

export const defaultPorts = { registry: 8500, gateway: 8000, collector: 4318, console: 8600 } as const;

/**
 * @internal Names that a service cannot have, because they belong to the platform's own instances or label
 * the output of `up` itself.
 */
export const reservedServices: readonly string[] = [...Object.keys(defaultPorts), 'holdfast'];

/**
 * Names that a system cannot have, because they are commands of `holdfast`. The list never grows, since that
 * would break existing configs. Instead, a system takes precedence over a newer command of the same name.
 */
export const reservedSystems: readonly string[] = [
  'up',
  'down',
  'ps',
  'logs',
  'stop',
  'start',
  'restart',
  'kill',
  'pause',
  'resume',
  'eject',
  'restore',
  'console',
  'calls',
  'gateway',
  'load',
  'drill',
  'help',
];

/** Options that `holdfast load` defines itself. */
export const reservedLoadTestOptionNames: readonly string[] = ['config', 'data', 'help'];

/** Variables that `up` sets from the topology, each with the field that decides it. */
export const reservedEnvVariables: Readonly<Record<string, string>> = {
  PORT: 'port',
  HOST: 'host',
  HOLDFAST_INSTANCE: "the service's name",
  HOLDFAST_WEIGHT: 'weight',
  HOLDFAST_ZONE: 'zone',
  HOLDFAST_REGISTRY: 'registry',
  HOLDFAST_FAULTS: 'faults',
  HOLDFAST_BREAK: 'holdfast up --break',
  HOLDFAST_ROUTES: 'routes',
  CLUSTER_KEY: '.holdfast/cluster.key',
};
