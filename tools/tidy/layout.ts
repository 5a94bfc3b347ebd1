/**
 * The layers of src, one per row: a folder may import from earlier rows only, never from its own row or a
 * later row.
 */
export const importLayerOrder: readonly (readonly string[])[] = [
  ['foundation/std'],
  ['foundation/local-sockets'],
  [
    'foundation/tls',
    'foundation/cluster-key',
    'foundation/ports',
    'foundation/text-files',
    'foundation/typescript',
  ],
  ['foundation/host', 'foundation/schema'],
  ['foundation/telemetry'],
  ['network/http1', 'network/link', 'network/grpc', 'network/redis'],
  ['network/identity'],
  ['network/calls'],
  ['network/registry'],
  ['storage/journal', 'storage/data-folder', 'storage/private-servers'],
  ['storage/database'],
  ['storage/causal-store', 'storage/replicated-log', 'storage/cache'],
  ['storage/metrics'],
  ['application/service'],
  ['application/background'],
  ['application/events', 'application/jobs', 'application/replicas'],
  ['application/transactions'],
  ['application/api'],
  ['verification/simulator', 'verification/checkers', 'verification/virtual-node'],
  ['verification/simulate'],
  ['operations/topology'],
  ['operations/control', 'operations/engines', 'operations/deploy'],
  ['operations/scenario', 'operations/releases'],
  ['servers'],
  [
    'cli',
    'entries/register',
    'entries/serve',
    'entries/main',
    'entries/testing',
    'entries/client',
    'entries/telemetry',
    'entries/simulate',
  ],
];

/** The subfolders of src that other folders may import, besides each folder's own index. */
export const importableSubfolders: readonly string[] = [
  'src/entries/main/browser',
  'src/application/api/browser',
  'src/application/api/testing/openapi',
  'src/application/api/testing',
  'src/application/events/browser',
  'src/application/jobs/browser',
  'src/application/api/schemas',
  'src/application/service/options',
  'src/foundation/host/node',
  'src/foundation/tls/issue',
  'src/foundation/tls/testing',
  'src/foundation/typescript/testing',
  'src/network/calls/serving',
  'src/network/registry/client',
  'src/network/registry/incarnation',
  'src/network/registry/names',
  'src/foundation/host/acceptance',
  'src/servers/gateway/config',
  'src/servers/gateway/revocations',
  'src/servers/serve',
  'src/storage/database/copy',
  'src/storage/database/database-record',
  'src/storage/database/dump',
  'src/storage/database/engines',
  'src/storage/database/testing/postgres',
  'src/storage/database/testing',
  'src/network/grpc/testing',
  'src/network/http1/testing',
  'src/network/registry/testing',
  'src/foundation/host/testing',
  'src/foundation/std/testing',
  'src/application/service/testing/browser',
  'src/application/service/testing/netns',
  'src/application/service/testing',
];

/** Folders that only tests and simulations use. They are not part of a running system. */
export const testOnlyFolders: readonly string[] = [
  'verification/simulator',
  'verification/checkers',
  'verification/simulate',
  'verification/virtual-node',
];

/**
 * Exceptions to the layer order: the tests of each folder here may import the listed folders of higher
 * layers, to exercise the folder as an application does.
 */
export const allowedUpwardTestImports: Readonly<Record<string, readonly string[]>> = {
  'foundation/typescript': ['foundation/host'],
  'application/background': [
    'application/api',
    'application/events',
    'application/jobs',
    'application/transactions',
  ],
  'application/events': ['application/api'],
  'application/jobs': ['application/api'],
  'application/transactions': ['application/api'],
  'verification/simulate': ['operations/scenario', 'operations/topology'],
  'verification/virtual-node': ['operations/scenario'],
};

export function layerRankOf(folder: string): number | undefined {
  const rank = importLayerOrder.findIndex((row) => row.includes(folder));
  return rank < 0 ? undefined : rank;
}

/** The folders of src that hold other folders. */
const groups = ['foundation', 'network', 'storage', 'application', 'verification', 'operations', 'entries'];

/**
 * Returns the folder of src that contains a file, such as `foundation/std` or `cli`, or undefined if there is
 * none.
 */
export function srcFolderOf(file: string): string | undefined {
  const [top, first = '', second, ...rest] = file.split('/');
  if (top !== 'src' || second === undefined) return undefined;
  if (!groups.includes(first)) return first;
  return rest.length > 0 ? `${first}/${second}` : undefined;
}

/**
 * Returns the name of the example system that contains a file, such as `echo` for `systems/echo/system.ts`.
 */
export function exampleSystemNameOf(file: string): string | undefined {
  return /^systems\/([^/]+)\//.exec(file)?.[1];
}

/**
 * Returns the folder of src or the example system that contains a file, such as `src/foundation/std` or
 * `systems/echo`.
 */
export function owningFolderOf(file: string): string | undefined {
  const folder = srcFolderOf(file);
  return folder === undefined ? /^systems\/[^/]+(?=\/)/.exec(file)?.[0] : `src/${folder}`;
}

/** Whether the file is a test, or test support code in a folder called `testing`. */
export function isTestFile(file: string): boolean {
  return /\.(test|fuzz|bench|soak)\.ts$|\/testing\/|^templates\/.*-test\.ts$/.test(file);
}

/** Whether the file belongs to a system's load generator, with which users verify a running system. */
export function isLoadGeneratorFile(file: string): boolean {
  return /^systems\/[^/]+\/load\//.test(file);
}

/** Whether the file is a source of a web page, whose imports are bundled by the build. */
export function isWebPageSource(file: string): boolean {
  return /^(systems|src\/servers)\/[^/]+\/page\//.test(file);
}

/** Whether the file is generated, and so exempt from all rules. */
export function isGeneratedFile(file: string): boolean {
  return file.includes('/gen/');
}

/** Whether the file is part of a protocol's state machine (its core), in src or in an example system. */
export function isProtocolCoreFile(file: string): boolean {
  return /^(src|systems)\/.*\/core\//.test(file) && !isTestFile(file);
}

export function isPathInFolder(file: string, folder: string): boolean {
  return file.startsWith(`${folder}/`);
}
