import { randomBytes } from 'node:crypto';
import { askPostgres, newPostgres, postgresUrl } from 'holdfast/database/testing/postgres';

async function copyPostgres(template) {
  const templateName = new URL(template.place.url).pathname.slice(1);
  const name = `${templateName}_${randomBytes(4).toString('hex')}`;
  await askPostgres(`CREATE DATABASE ${name} TEMPLATE ${templateName}`);

  const url = `${postgresUrl}/${name}`;
  return {
    place: { url },
    env: { DATABASE_URL: url },
    remove: () => askPostgres(`DROP DATABASE IF EXISTS ${name} WITH (FORCE)`),
  };
}

export const postgresEngine = { create: newPostgres, copy: copyPostgres };
