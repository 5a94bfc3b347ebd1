import { TestFolder } from './harness.ts';

const service = `
  import { defineService } from '${import.meta.resolve('holdfast/service')}';
  export default defineService({
    name: process.env.HOLDFAST_SERVICE,
    database: { migrations: [['CREATE TABLE numbers (n INTEGER)']] },
    http(app, { database }) {
      app.post('/:n', async ({ params }) => {
        await database.insertInto('numbers').values({ n: Number(params.n) }).execute();
        return {};
      });
      const all = database.selectFrom('numbers').selectAll();
      app.get('/', async () => (await all.execute()).map(({ n }) => n));
    },
  });`;

/** A project of two services, `source` and `copy`, which each store a list of numbers. */
export class BackupTestProject extends TestFolder {
  constructor(name = 'numbers') {
    super(`export default {
      services: {
        source: { module: './numbers.mts', env: { DATABASE_URL: '{postgres}' } },
        copy: { module: './numbers.mts' },
      },
      registry: false, gateway: false, collector: false, console: false,
    };`);
    this.write('numbers.mts', service);
    this.write('package.json', JSON.stringify({ name, type: 'module' }));
  }

  async client(name: string) {
    const url = `http://127.0.0.1:${(await this.row(`${name}-1`)).port}/`;
    return {
      add: async (n: number) =>
        (await fetch(url + n, { method: 'POST' }).catch(() => undefined))?.ok === true,
      list: async () => (await (await fetch(url)).json()) as number[],
    };
  }
}
