import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { ExperimentPageClient } from '../../application/service/testing/index.ts';
import { fixtureServiceUrl, TestFolder } from '../testing/harness.ts';

// The showcase `plain` uses only what 0.7.0 offered.
const showcaseText = (experiment) => `export default {
  introduction: { title: 'T', description: 'D', question: 'Q', page: { label: 'L', path: '/' }, manual: {} },
  createExperiment: (context) => ({
    controls: {},
    steps: [],
    observe: async () => ({ rows: [context.instancesOf('plain')], links: [], caption: 'C' }),
    ${experiment}
  }),
};`;
const showcases = {
  plain: showcaseText(`steps: [
    { label: 'Say', expectation: 'E', run: async () => 'It ran.' },
    { label: 'Wait', expectation: 'E', run: () => context.waitFor('a miracle', async () => false) },
  ],`),
  blind: showcaseText("observe() { throw new Error('No eyes.'); },"),
  broken: "throw new Error('A secret reason.');",
};

let folder: TestFolder;
let address: URL;

beforeAll(async () => {
  folder = new TestFolder(`export default {
    systems: ${JSON.stringify(Object.keys(showcases))}.map((name) => ({
      name,
      showcase: new URL(name + '.mjs', import.meta.url),
      services: { [name]: { main: new URL('${fixtureServiceUrl}'), port: 0 } },
    })),
    registry: { port: 0 }, gateway: { port: 0 }, collector: false, console: { port: 0 },
  };`);
  for (const [name, text] of Object.entries(showcases)) folder.write(`${name}.mjs`, text);
  const up = await folder.up();
  address = new URL(/See it all: (\S+)/.exec(await up.line(/See it all/))[1]);
});
afterAll(() => folder.close());

async function open(system) {
  const page = await ExperimentPageClient.open(address, system);
  onTestFinished(() => page.close());
  return page;
}

it('fails only the card of a showcase that throws, and logs the reason', async () => {
  const text = await (await fetch(`${address.origin}/api/showcases`)).text();

  expect(JSON.parse(text).systems.map(({ title, problem }) => [title, problem])).toEqual([
    ['T', undefined],
    ['T', undefined],
    ['broken', 'Its showcase cannot be loaded. See: npx holdfast logs console'],
  ]);
  expect(text).not.toContain('secret');
  await expect.poll(() => folder.output('logs', 'console')).toContain('A secret reason.');
});

it('keeps an experiment open whose picture cannot be drawn, and says why', async () => {
  expect((await open('blind')).firstFrame.problem).toContain('No eyes.');
});

it('runs a step that checks nothing, and does not confirm it', async () => {
  expect(await (await open('plain')).pressStep(1)).toEqual({ state: 'done', text: 'It ran.' });
});

it('replays a step of a showcase that cannot recall its past', async () => {
  const page = await open('plain');
  await page.pressStep(1);

  const { moments } = await page.replayOfStep(1);
  expect(moments[0].picture.rows).toEqual([[{ name: 'plain-1', facts: {} }]]);
});

it('stops a waiting step when another is pressed', async () => {
  const page = await open('plain');
  // Of two presses, one runs, and the other is refused at once.
  const presses = [page.pressStep(2), page.pressStep(2)];
  expect(await Promise.race(presses)).toMatchObject({ error: { code: 'failed_precondition' } });

  expect(await page.pressStep(1)).toMatchObject({ state: 'done' });
  expect((await Promise.all(presses)).map(({ text }) => text)).toContain('Stopped waiting for a miracle.');
});
