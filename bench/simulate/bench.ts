import { postgresUrl } from 'holdfast/database/testing/postgres';
import { simulate } from 'holdfast/simulate';
import scenario from '../../templates/app/scenario.ts';
import { report, target } from '../measure/report.ts';

const seeds = 60;
const inTemplate = (file: string): URL => new URL(`../../templates/${file}`, import.meta.url);
const systems = {
  services: { services: ['orders', 'payments', 'mail'].map((name) => inTemplate(`app/${name}.ts`)) },
  'with gateway and registry': { config: inTemplate('holdfast.config.ts') },
};
const engines = [
  { engine: 'SQLite', postgres: undefined, perSMin: 20 },
  { engine: 'PostgreSQL', postgres: postgresUrl, perSMin: 5 },
];

/** How many seeds of the `init` shop's scenario one process simulates in a second. */
export async function benchSimulate(): Promise<void> {
  const lines = ['| database | processes | seeds/s | virtual time / real time |', '|---|---|---:|---:|'];
  const targets: string[] = [];
  for (const { engine, postgres, perSMin } of engines) {
    for (const [name, system] of Object.entries(systems)) {
      await simulate({ ...scenario, ...system, postgres, seeds: 10 });
      const startMs = performance.now();
      const { virtualMs } = await simulate({ ...scenario, ...system, postgres, seeds });
      const elapsedMs = performance.now() - startMs;
      const perS = (1_000 * seeds) / elapsedMs;
      lines.push(`| ${engine} | ${name} | ${perS.toFixed(1)} | ${(virtualMs / elapsedMs).toFixed(0)} |`);
      if (name === 'services')
        targets.push(target(`${perSMin} seeds/s on ${engine}`, perS >= perSMin, perS.toFixed(1)));
    }
  }
  report('simulate', [
    { title: 'The shop', lines },
    { title: 'Targets', lines: targets },
    { title: 'Method', lines: method },
  ]);
}

const method = [
  `\`npm run bench -- simulate\`. One process plays ${seeds} seeds of the \`init\` shop's scenario,`,
  'after 10 to warm up, with all kinds of faults. Each seed starts two instances of each of three services.',
  'PostgreSQL runs on the same machine, and the time includes creating and removing its databases.',
];
