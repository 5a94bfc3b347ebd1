/** The order of src: a folder may import from earlier rows only, never from its own row or a later one. */
export const ranks: readonly (readonly string[])[] = [
  ['std'],
  ['tls'],
  ['host', 'schema'],
  ['http1', 'link', 'journal', 'checkers', 'simulator', 'grpc'],
  ['causal-store', 'replicated-log', 'cache', 'identity'],
  ['telemetry'],
  ['calls'],
  ['registry', 'database'],
  ['service'],
  ['events', 'replicas'],
  ['transactions'],
  ['api'],
  ['topology', 'simulate'],
  ['control', 'engines', 'deploy'],
  ['servers'],
  ['cli'],
];

/** Places inside a folder of src, besides its own index, where others may enter. */
export const subEntries: readonly string[] = [
  'src/api/testing',
  'src/host/node',
  'src/tls/issue',
  'src/tls/testing',
  'src/calls/serving',
  'src/registry/client',
  'src/registry/incarnation',
  'src/host/acceptance',
  'src/servers/gateway/config',
  'src/database/engines',
  'src/database/testing/postgres',
  'src/database/testing',
  'src/grpc/testing',
  'src/http1/testing',
  'src/registry/testing',
  'src/std/testing',
  'src/service/testing/browser',
  'src/service/testing/netns',
  'src/service/testing',
];

/** Folders that only tests and simulations use. They are not part of a running system. */
export const proofFolders: readonly string[] = ['simulator', 'checkers', 'simulate'];

export function rankOf(folder: string): number | undefined {
  const rank = ranks.findIndex((row) => row.includes(folder));
  return rank < 0 ? undefined : rank;
}

/** `std` for `src/std/heap.ts`; undefined outside src and for files right in it. */
export function srcFolderOf(file: string): string | undefined {
  return /^src\/([^/]+)\//.exec(file)?.[1];
}

/** `echo` for `systems/echo/system.ts`. */
export function systemOf(file: string): string | undefined {
  return /^systems\/([^/]+)\//.exec(file)?.[1];
}

/** `src/std` or `systems/echo`: what a file belongs to. */
export function areaOf(file: string): string | undefined {
  return /^(?:src|systems)\/[^/]+(?=\/)/.exec(file)?.[0];
}

/** A test, or what only tests use: a folder called testing. */
export function isTest(file: string): boolean {
  return /\.(test|fuzz|bench|soak)\.ts$|\/testing\/|^templates\/.*-test\.ts$/.test(file);
}

/** Clients that put a system under load and judge what it did: a proof that users run themselves. */
export function isLoad(file: string): boolean {
  return /^systems\/[^/]+\/load\//.test(file);
}

/** Sources of a web page that the set-up builds: what they import is in what is built. */
export function isPage(file: string): boolean {
  return /^(systems|src\/servers)\/[^/]+\/page\//.test(file);
}

/** Written by a generator, or taken over from a standard as it is: held to nothing here. */
export function isGenerated(file: string): boolean {
  return file.includes('/gen/') || file.includes('/proto/opentelemetry/');
}

/** A protocol's state machine, in src or in a system. */
export function isCore(file: string): boolean {
  return /^(src|systems)\/.*\/core\//.test(file) && !isTest(file);
}

export function isUnder(file: string, folder: string): boolean {
  return file.startsWith(`${folder}/`);
}
