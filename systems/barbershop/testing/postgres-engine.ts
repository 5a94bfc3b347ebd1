import { afterAll, beforeAll } from 'vitest';
import { PostgresCluster } from '../../../src/storage/database/testing/postgres/index.ts';

/**
 * Gives the enclosing test file a PostgreSQL server of its own. The shops of several files together would use
 * up the connections of the machine's server.
 */
export function ownPostgresEngine() {
  let cluster: PostgresCluster;
  let databaseCount = 0;

  beforeAll(async () => {
    cluster = await PostgresCluster.start({ replicas: 0 });
  });
  afterAll(() => cluster?.remove());

  async function create(templateName = 'template1') {
    const { primary } = cluster;
    const name = `shop_${databaseCount++}`;
    await primary.ask(`CREATE DATABASE ${name} TEMPLATE ${templateName}`);

    const url = `postgres://postgres@${primary.name}/${name}`;
    const remove = () => primary.ask(`DROP DATABASE IF EXISTS ${name} WITH (FORCE)`);
    return { name, place: { url }, env: { DATABASE_URL: url }, remove };
  }

  return { create: () => create(), copy: (template) => create(template.name) };
}
