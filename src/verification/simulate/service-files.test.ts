import { existsSync, readFileSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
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
}, 120_000);

it('restores the files of a service together with its tables', async () => {
  expect(await simulate({ ...letterWriter().options, seeds: 0 })).toMatchObject({
    result: 'passed',
    warnings: [],
  });
}, 120_000);
