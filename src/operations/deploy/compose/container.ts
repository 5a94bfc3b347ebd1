import { shellQuote } from '../../../foundation/std/index.ts';

/** One entry of `services` in a Compose file. */
export interface ComposeService {
  readonly volumes?: readonly string[] | undefined;
  readonly [key: string]: unknown;
}

/** Containers by name, and the `x-` fragments that they share. */
export interface ComposeFragment {
  readonly fragments: Readonly<Record<string, object>>;
  readonly containers: Readonly<Record<string, ComposeService>>;
  /** The secrets that each group of its containers may read, by the name given to `secretsVolume`. */
  readonly secrets?: Readonly<Record<string, readonly string[]>> | undefined;
}

/** The container `secrets` fills this volume with the secrets of one service or group of servers. */
export const secretsVolume = (owner: string): string => `secrets-${owner}:/secrets:ro`;

/** Keeps Compose from taking a dollar sign for one of its variables. */
export const escapeForCompose = (text: string): string => text.replaceAll('$', () => '$$');

export const bashCommand = (script: string): string[] => [
  'bash',
  '-euc',
  escapeForCompose(script.trimStart()),
];

/**
 * Returns a health check as one shell string, because podman 4.3 splits the arguments of `CMD` at spaces and
 * runs only the first word.
 */
export const healthcheck = (script: string): object => ({
  test: ['CMD-SHELL', escapeForCompose(`bash -euc ${shellQuote(script.trim())}`)],
  interval: '5s',
  timeout: '3s',
  start_period: '120s',
});

export const dependsOn = (
  condition: 'healthy' | 'completed_successfully',
  names: readonly string[],
): object => Object.fromEntries(names.map((name) => [name, { condition: `service_${condition}` }]));

/** Settings for a container that needs no privileges and writes to its volumes only. */
export const unprivilegedContainerSettings = (): object => ({
  read_only: true,
  tmpfs: ['/tmp'],
  cap_drop: ['ALL'],
  security_opt: ['no-new-privileges:true'],
  init: true,
  restart: 'unless-stopped',
  logging: { driver: 'json-file', options: { 'max-size': '10m' } },
});

/** Compose's `build`: the project's folder, or its workspace's root and the Dockerfile's path in that. */
export type ComposeBuildConfig = '.' | { readonly context: string; readonly dockerfile: string };
