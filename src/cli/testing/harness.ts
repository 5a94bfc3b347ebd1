import { expect } from 'vitest';
import { isProcessRunning } from '../up/driver/processes.ts';

export { TestFolder } from '../../application/service/testing/index.ts';

/** Configs of fixtures and examples, for tests that run real `holdfast` commands in a `TestFolder`. */

const topology = new URL('../../operations/topology/index.ts', import.meta.url).href;
const load = new URL('./fixture-load.ts', import.meta.url).href;
const drill = new URL('./fixture-drill.ts', import.meta.url).href;
export const fixtureServiceUrl = new URL('./fixture-service.ts', import.meta.url).href;

/** The timeout of every wait, which only a failure reaches. */
export const testWaitTimeoutMs = 60_000;
/** The timeout for a whole system to start. */
export const startTimeoutMs = 60_000;
/** The timeout for `--watch` to link the sources of every process, which costs more than their start. */
export const watchTimeoutMs = 150_000;

/**
 * A config of two systems of fixtures on free ports, with a fixture for a registry and a gateway. `services`
 * is TypeScript: the body of the first system's `services`.
 */
export function fixtureConfigText(services: string, rest = ''): string {
  return [
    `import { defineConfig, defineSystem } from '${topology}';`,
    `import { fixtureLoadGenerator as load } from '${load}';`,
    `const main = new URL('${fixtureServiceUrl}');`,
    'const pair = defineSystem({',
    "  name: 'pair',",
    "  summary: 'fixtures',",
    `  services: { ${services} },`,
    "  commands: [{ name: 'show', summary: 'shows its context', usage: '<text>', run: async (context) => {",
    "    context.print(JSON.stringify({ ...context, echo: context.addressOf('echo-a') }));",
    '    return context.args.length;',
    '  } }],',
    `  load, drill: { clients: () => import('${drill}') },`,
    "  try: ['curl {echo-a}/hello'],",
    '});',
    'export default defineConfig({',
    '  systems: [pair],',
    '  registry: { port: 0, main }, gateway: { port: 0, main },',
    '  collector: false, console: false,',
    `  ${rest}`,
    '});',
    '',
  ].join('\n');
}

/** Returns a config for some of the example systems, on free ports. `instances` overrides their numbers. */
export function systemConfigText(
  names: string | readonly string[],
  rest = 'collector: false, console: false,',
  instances: Readonly<Record<string, number>> = {},
): string {
  const all = [names].flat();
  const urls = all.map((name) => new URL(`../../../systems/${name}/system.ts`, import.meta.url).href);
  // echo-a gets two instances here, because its default is one.
  const counts = { ...(all.includes('echo') && { 'echo-a': 2 }), ...instances };
  const more = Object.entries(counts).map(([name, count]) => `'${name}': { port: 0, instances: ${count} }`);
  return `
    import { defineConfig } from '${topology}';
    ${urls.map((url, index) => `import system${index} from '${url}';`).join('\n')}
    const systems = [${urls.map((_, index) => `system${index}`).join()}];
    const services = systems.flatMap((system) => Object.keys(system.services));
    export default defineConfig({
      systems,
      services: { ...Object.fromEntries(services.map((name) => [name, { port: 0 }])), ${more.join()} },
      registry: { port: 0 },
      gateway: { port: 0 },
      ${rest}
    });
  `;
}

export const twoServicesConfig = "'echo-a': { main, port: 0, instances: 2 }, 'echo-b': { main, port: 0 }";

/** Resolves once all the processes have exited. Fails if any is still running at the timeout. */
export async function untilExited(pids: readonly number[], timeoutMs: number): Promise<void> {
  expect(pids.length).toBeGreaterThan(0);
  // Promise: when a parent process dies, its children are gone within two seconds.
  await expect
    .poll(() => pids.filter((pid) => isProcessRunning(pid)), { timeout: timeoutMs, interval: 10 })
    .toEqual([]);
}
