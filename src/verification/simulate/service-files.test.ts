import fs, { existsSync, readFileSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, it } from 'vitest';
import { defineApi, implement } from '../../application/api/index.ts';
import { simulate } from '../../operations/scenario/index.ts';
import { temporaryProject } from './programs/testing/project.ts';

const Letters = defineApi('letters', { write: {} });

/** The service fails if the letter of an earlier seed or trial is still there. */
function letterWriter() {
  const folder = temporaryProject({ 'template.txt': 'Dear customer' });
  const letter = join(folder, 'out/1.txt');
  const service = implement(Letters, {
    database: { migrations: ['CREATE TABLE letters (id INTEGER PRIMARY KEY)'] },
    handlers: {
      async write(_, { database }) {
        const { id } = await database
          .insertInto('letters')
          .defaultValues()
          .returning('id')
          .executeTakeFirst();
        await mkdir(join(folder, 'out'), { recursive: true });
        await writeFile(join(folder, `out/${id}.txt`), await readFile(join(folder, 'template.txt')), {
          flag: 'wx',
        });
      },
    },
  });
  const workload = ({ client }) => client(Letters).write();
  return { letter, options: { services: [service], workload, faults: [], reportFolder: folder } };
}

it('shows the files of a service to the invariant, but not to the disk or the next seed', async () => {
  const { letter, options } = letterWriter();
  await simulate({
    ...options,
    seeds: 2,
    invariant: () => readFileSync(letter, 'utf8') === 'Dear customer',
  });
  expect(existsSync(letter)).toBe(false);
});

it('restores the files of a service together with its tables', async () => {
  expect(await simulate({ ...letterWriter().options, seeds: 0 })).toMatchObject({
    result: 'passed',
    warnings: [],
  });
});

/** Simulates one call of a handler, and then the rest of a workload. */
const simulateOneCall = (folder: string, write: () => Promise<void>, afterwards: () => void) =>
  simulate({
    services: [implement(Letters, { handlers: { write } })],
    workload: ({ client }) => client(Letters).write().then(afterwards),
    invariant: () => true,
    faults: [],
    seeds: 1,
    reportFolder: folder,
  });

it('keeps synchronous access real, for SQLite, the scenario and the test around it', async () => {
  const folder = temporaryProject({});
  const at = (name: string): string => join(folder, 'cache', name);
  const write = async (): Promise<void> => {
    fs.mkdirSync(at('.'), { recursive: true });
    new DatabaseSync(at('index.db')).close();
    fs.writeFileSync(at('draft'), 'text');
    fs.cpSync(at('draft'), at('copy'));
  };

  await simulateOneCall(folder, write, () => fs.unlinkSync(at('draft')));
  expect(fs.readdirSync(at('.'))).toEqual(['copy', 'index.db']);
});

it('lets synchronous calls continue with what is in the scratch folder', async () => {
  const folder = temporaryProject({ 'old.txt': 'old' });
  const at = (name: string): string => join(folder, name);
  const write = async (): Promise<void> => {
    await mkdir(at('uploads'));
    fs.mkdirSync(at('uploads/a/b'), { recursive: true });
    fs.renameSync(at('old.txt'), at('uploads/a/b/moved.txt'));
    await writeFile(at('new.txt'), 'one');
    fs.closeSync(fs.openSync(at('new.txt'), 'r'));
  };

  await simulateOneCall(folder, write, () => {
    fs.appendFileSync(at('new.txt'), ' two');
    expect(readFileSync(at('new.txt'), 'utf8')).toBe('one two');
    expect(readFileSync(at('uploads/a/b/moved.txt'), 'utf8')).toBe('old');
    expect(existsSync(at('old.txt'))).toBe(false);
  });
  expect(['old.txt', 'new.txt', 'uploads'].filter((name) => existsSync(at(name)))).toEqual(['old.txt']);
});
