import { readFileSync } from 'node:fs';
import { expect, onTestFinished } from 'vitest';
import { Prng } from '../../../foundation/std/index.ts';
import { askPostgres, newPostgres } from '../../../storage/database/testing/postgres/index.ts';
import { serviceNames, UsersProject } from './users-project.ts';

const releasedDump = new URL('../../../servers/serve/testdata/fe5d7865.sql', import.meta.url);

const commands = ['db migrate', 'up', 'serve', 'run'] as const;
const firstOptions = [
  '',
  '?application_name=shop',
  '?connection_limit=4',
  '?options=-csearch_path%3Dpublic',
];
/** At a first start, a schema in the URL would ask for shared tables. */
const laterOptions = [
  ...firstOptions,
  '?schema=public',
  '?schema=public&pgbouncer=true',
  '?options=-csearch_path%3Dother,public',
];

/**
 * Applies random commands and URL options to one database, and checks that each service sees exactly its own
 * rows or does not start. The seed also selects the first command, and whether the data of 0.4.0 is there.
 */
export async function checkCommandSequence(seed: number, stepCount: number): Promise<void> {
  const { place, remove } = await newPostgres();
  onTestFinished(remove);
  const isUpgrade = Math.floor(seed / commands.length) % 2 === 1;
  await askPostgres(
    `CREATE SCHEMA other; ${isUpgrade ? readFileSync(releasedDump, 'utf8') : ''}`,
    place.url,
  );

  const prng = new Prng(seed);
  const pick = <T>(choices: readonly T[]): T => choices[prng.below(choices.length)] as T;
  const project = new UsersProject();
  const rows = new Map(serviceNames.map((name) => [name, isUpgrade ? [`${name} of 0.4.0`] : []]));
  const history = [`seed ${seed}`];

  for (let step = 0; step < stepCount; step++) {
    const command = (step === 0 && commands[seed % commands.length]) || pick(commands);
    const option = pick(step === 0 ? firstOptions : laterOptions);
    const env = { DATABASE_URL: place.url + option };
    history.push(`${command} ${option}`);

    const expectRefusal = (text: string): void => {
      expect(option, `${history}: ${text}`).toContain('other');
      expect(text, String(history)).toMatch(/The tables of \w+ are in the schema/);
    };
    if (command === 'db migrate') {
      const { code, text } = await project.command(command, env);
      if (code !== 0) expectRefusal(text);
      continue;
    }

    const running = await project.launch(command, env);
    if (!running.isReady) expectRefusal(running.output());
    for (const [name, own] of running.isReady ? rows : []) {
      own.push(`${name}-${step}`);
      await running.add(name, `${name}-${step}`);
      expect(await running.list(name), String(history)).toEqual(own);
    }
    await running.stop();
  }
}
