import { pathToFileURL } from 'node:url';
import { HoldfastError } from '../../foundation/std/index.ts';
import { enableTypeScript } from '../../foundation/typescript/index.ts';
import type { Scenario } from '../../verification/simulate/index.ts';
import type { ScenarioSource } from '../topology/index.ts';

/** Returns a value for a config's `scenario` that imports the given file. */
export const scenarioFromFile =
  (file: string): ScenarioSource =>
  () =>
    import(pathToFileURL(file).href);

export async function loadScenario(source: ScenarioSource): Promise<Partial<Scenario>> {
  enableTypeScript();
  const { default: scenario } = await source();
  if (typeof scenario === 'object' && scenario !== null) return scenario;
  throw new HoldfastError(
    'invalid_argument',
    'The file exports no scenario. Write: export default defineScenario({ ... })',
  );
}
