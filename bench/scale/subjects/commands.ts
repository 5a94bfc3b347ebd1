import { execFileSync } from 'node:child_process';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { holdfastBin, writeProject } from '../project.ts';
import { elapsedMsOf, listOf, type Prepare, type Subject, temporaryFolder } from '../subject.ts';

type System = 'SQLite' | 'PostgreSQL';

function serviceTextOf(name: string): string {
  const migrations = listOf(
    5,
    (index) => `CREATE TABLE ${name}_${index} (id {id}, name TEXT NOT NULL, created_at {timestamp})`,
  );
  return `import { defineService } from 'holdfast';
export default defineService(${JSON.stringify({ name, database: { migrations } })});`;
}

/** `db migrate` finds empty databases, and the other commands find migrated ones. */
function preparing(command: string, system: System): Prepare {
  return async (size, cleanup) => {
    const names = listOf(size, (index) => `service${index}`);
    const services = Object.fromEntries(names.map((name) => [name, { module: `./${name}.ts` }]));
    const modules = Object.fromEntries(names.map((name) => [`${name}.ts`, serviceTextOf(name)]));
    const config = `export default ${JSON.stringify({ services })};`;
    const cwd = writeProject({ 'holdfast.config.ts': config, ...modules }, cleanup);

    const onEmptyDatabases = async (): Promise<(word: string) => unknown> => {
      const data = temporaryFolder(cleanup);
      const postgres = system === 'PostgreSQL' ? await newPostgres() : undefined;
      cleanup.defer(async () => postgres?.remove());
      const env = { ...process.env, ...postgres?.env };
      return (word) =>
        execFileSync(process.execPath, [holdfastBin, '--data', data, 'db', word], { cwd, env });
    };

    if (command === 'migrate') {
      return async () => {
        const run = await onEmptyDatabases();
        return elapsedMsOf(() => run(command));
      };
    }
    const run = await onEmptyDatabases();
    run('migrate');
    return () => elapsedMsOf(() => run(command));
  };
}

const subjectOf = (command: string, system: System): Subject => ({
  name: `db ${command} on ${system}`,
  unit: 'services',
  sizes: [3, 30],
  prepare: preparing(command, system),
});

/** `db types` does not read the services' databases, so one system is enough for it. */
export const commandSubjects: readonly Subject[] = [
  subjectOf('status', 'SQLite'),
  subjectOf('migrate', 'SQLite'),
  subjectOf('types', 'SQLite'),
  subjectOf('status', 'PostgreSQL'),
  subjectOf('migrate', 'PostgreSQL'),
];
