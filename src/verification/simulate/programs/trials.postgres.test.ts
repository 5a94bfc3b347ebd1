import { pbkdf2Sync, scryptSync } from 'node:crypto';
import { expect, it } from 'vitest';
import { postgresUrl as postgres } from '../../../storage/database/testing/postgres/index.ts';
import { exploreProgram } from './testing/explore.ts';
import {
  httpServerSourceFromBody,
  simulateAndCollectResponses,
  temporaryProject,
} from './testing/project.ts';

it('begins each trial with the files that belong to its tables', async () => {
  const program = {
    schema: 'CREATE TABLE uploads (count int); INSERT INTO uploads VALUES (0)',
    requests: [['POST /uploads'], ['POST /uploads']],
    routes: `const fs = require('fs');
      fs.mkdirSync('files', { recursive: true });
      route('POST /uploads', async () => {
        const [{ count }] = await query('UPDATE uploads SET count = count + 1 RETURNING count');
        if (fs.existsSync('files/' + count)) process.exit(1);
        fs.writeFileSync('files/' + count, '');
      });`,
  };
  expect(await exploreProgram(program, { faults: [] })).toMatchObject({ result: 'passed' });
});

it('is incomplete without a part of the schema, also when aimed at one operation', async () => {
  const program = {
    schema: 'CREATE EXTENSION absent; CREATE TABLE notes (id serial)',
    requests: [['POST /notes']],
    routes: "route('POST /notes', () => query('INSERT INTO notes DEFAULT VALUES'));",
  };
  const { untested } = await exploreProgram(program, { faults: [], only: 'POST /notes' });
  expect(untested).toMatchObject([{ subject: 'schema.sql' }]);
});

it('derives the real keys with PBKDF2 and scrypt, although a program wipes an earlier result', async () => {
  const folder = temporaryProject({
    'main.js': httpServerSourceFromBody(`
      const { pbkdf2, pbkdf2Sync, scrypt, scryptSync } = require('crypto');
      const { promisify } = require('util');
      pbkdf2Sync('a', 'salt', 2, 8, 'sha256').fill(0);
      scryptSync('a', Uint8Array.of(1).buffer, 8, { N: 2 });
      return [
        await promisify(pbkdf2)('a', 'salt', 2, 8, 'sha256'),
        await promisify(scrypt)('a', Uint8Array.of(2).buffer, 8, { N: 2 }),
      ];`),
  });
  const keys = [pbkdf2Sync('a', 'salt', 2, 8, 'sha256'), scryptSync('a', Uint8Array.of(2), 8, { N: 2 })];

  expect((await simulateAndCollectResponses(folder, { postgres }))[0]).toEqual(
    keys.map((key) => key.toJSON()),
  );
});
