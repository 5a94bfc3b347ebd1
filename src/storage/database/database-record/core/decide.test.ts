import { expect, it } from 'vitest';
import { decide } from './decide.ts';

const commands = ['start', 'migrate', 'status', 'accept', 'reset', 'copy'];
const onSqlite = ['same file', 'other file', 'other database', 'private server'];
const onPostgres = ['other file', 'same database', 'second tenant', 'other database', 'private server'];

/** Every state that the disk can show, each with every target that can go with it. */
function* situations() {
  for (const hasDataElsewhere of [false, true]) {
    // Only the default file can hide data.
    const targets = hasDataElsewhere ? ['other file'] : ['other file', 'other database', 'private server'];
    yield [
      `none${hasDataElsewhere ? ', data elsewhere' : ''}`,
      { state: 'none', hasDataElsewhere },
      targets,
    ];
  }
  yield [
    'unrecorded',
    { state: 'unrecorded', engine: 'sqlite', file: 'present', isFileAside: false },
    onSqlite,
  ];

  for (const state of ['in use', 'accepted', 'left', 'moving'])
    for (const engine of state === 'moving' ? ['postgresql'] : ['sqlite', 'postgresql'])
      for (const file of ['present', 'only its log', 'gone'])
        for (const isFileAside of [false, true]) {
          const title = `${state} on ${engine}, file ${file}${isFileAside ? ', one aside' : ''}`;
          yield [title, { state, engine, file, isFileAside }, engine === 'sqlite' ? onSqlite : onPostgres];
        }
}

it('decides each command for each state and target as the table says', async () => {
  const cellOf = (decision) => (decision.refusal ? `NO: ${decision.refusal}` : decision);
  const rowsOf = (data, targets) =>
    targets
      .map(
        (target) =>
          `  ${target}: ${commands.map((each) => cellOf(decide(data, target, each))).join(' | ')}\n`,
      )
      .join('');

  // The states that are decided alike share their rows.
  const groups = Map.groupBy(situations(), ([, data, targets]) => rowsOf(data, targets));
  const blocks = [...groups].map(
    ([rows, alike]) => `${alike.map(([title]) => `${title}\n`).join('')}${rows}`,
  );
  const table = [`target: ${commands.join(' | ')}\n`, ...blocks].join('\n');
  await expect(table).toMatchFileSnapshot('decisions.txt');
});

it('never starts a service on a new file while it has a record of other data', () => {
  for (const [title, data] of situations()) {
    if (data.state !== 'none') expect(decide(data, 'other file', 'start'), title).not.toBe('open');
  }
});

it('never accepts an empty file while the copied one is aside', () => {
  for (const [title, data] of situations()) {
    if (data.engine !== 'postgresql' || !data.isFileAside || data.file === 'present') continue;
    expect(decide(data, 'other file', 'accept'), title).toBe('go back to the file');
  }
});
