import { execFileSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** The project's own `holdfast` command, relative to its folder. */
export const holdfastBin = 'node_modules/holdfast/src/cli/bin.mjs';

/** The services that `holdfast init` writes. */
export const templateServiceCount = 3;

export const instancesPerService = 2;

/** Packs the checkout at `root`, installs the tarball in the new folder `project`, and runs `init` there. */
export function installProject(root: string, project: string): void {
  const run = (cwd: string, program: string, ...words: string[]): string =>
    execFileSync(program, words, { cwd, encoding: 'utf8' }).trim();

  mkdirSync(project);
  const tarball = run(root, 'npm', 'pack', '--silent', '--pack-destination', project);
  const { zod } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8')).dependencies;

  writeFileSync(path.join(project, 'package.json'), '{ "type": "module" }');
  run(project, 'npm', 'install', '--silent', `./${tarball}`, `zod@${zod}`);
  run(project, process.execPath, holdfastBin, 'init');
  cpSync(path.join(import.meta.dirname, 'floor'), path.join(project, 'floor'), { recursive: true });
}

/** Writes a config with `serviceCount` services and its gateway at `port`, and returns the config's name. */
export function writeConfig(project: string, serviceCount: number, port: number): string {
  const names = Array.from({ length: serviceCount - templateServiceCount }, (_, index) => `extra${index}`);
  for (const name of names) {
    writeFileSync(path.join(project, `app/${name}.ts`), extraServiceOf(name));
    cpSync(path.join(project, 'app/mail.tables.ts'), path.join(project, `app/${name}.tables.ts`));
  }

  const extras = names.map((name) => [
    name,
    { module: `./app/${name}.ts`, instances: instancesPerService },
  ]);
  const config = `import config from './holdfast.config.ts';
    export default {
      ...config,
      services: { ...config.services, ...${JSON.stringify(Object.fromEntries(extras))} },
      gateway: { port: ${port} }, registry: { port: 0 }, collector: { port: 0 }, console: { port: 0 },
    };`;
  writeFileSync(path.join(project, 'bench.config.ts'), config);
  return 'bench.config.ts';
}

const extraServiceOf = (name: string): string => `import { defineApi, implement } from 'holdfast';
  import { Order } from './contracts.ts';
  export default implement(defineApi('${name}', { note: { input: Order } }), {
    database: { migrations: ['CREATE TABLE ${name} (id TEXT NOT NULL)'] },
    handlers: {
      note: async ({ id }, { tx }) => void (await tx.insertInto('${name}').values({ id }).execute()),
    },
  });`;

/** Changes the text of a file, so that no cache of its compiled code applies. */
export function editFile(project: string, name: string): void {
  appendFileSync(path.join(project, name), '// An edit.\n');
}
