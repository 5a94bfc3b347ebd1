import { CamelCasePlugin } from 'kysely';
import { expect, it, vi } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { openDatabase } from '../index.ts';

it.each([
  ['{json}', false, 1],
  ['{json}', true, 0],
  ['TEXT', false, 0],
])(
  'a %s column with maintainNestedObjectKeys %s gives %i warnings',
  async (type, maintainNestedObjectKeys, count) => {
    const log = { warn: vi.fn() };
    const schema = { owner: 'site', migrations: [`CREATE TABLE pages (titles ${type})`] };
    const plugins = [new CamelCasePlugin({ maintainNestedObjectKeys })];
    const database = await openDatabase(
      { file: ':memory:' },
      { host: nodeHost({ faultsAllowed: false }), log, schema, plugins },
    );
    await database.destroy();

    expect(log.warn.mock.calls.filter(([text]) => text.includes('pages.titles'))).toHaveLength(count);
  },
);
