import { VirtualCluster } from '../universe.ts';
import { ThreadModuleLoader } from './modules.ts';

/** Evaluates a module in a separate simulated process, whose end stops whatever the module has started. */
export async function evaluateModuleExportsInSandbox(
  url: string,
): Promise<Readonly<Record<string, unknown>>> {
  const universe = new VirtualCluster(0, () => ({ arrivalMs: 0 }));
  const process = universe.spawn({ name: 'module', env: { ...globalThis.process.env } });
  try {
    const loading = new Promise<Readonly<Record<string, unknown>>>((resolve) =>
      process.after(0, () => resolve(new ThreadModuleLoader().load(url))),
    );
    return (await universe.scheduler.until(loading, 60_000))?.value ?? {};
  } finally {
    await universe.close();
  }
}
