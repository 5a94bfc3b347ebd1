import { expect, it } from 'vitest';
import { EtlExtractor } from './extractor.ts';
import { etlSources } from './sources.ts';

it('after a source has lost events, loads those now at their positions and rereads the tables', async () => {
  const payload = JSON.stringify({ userId: 7, ratingTenths: 45 });
  const tip = { stream: 's', mark: '1:9', next: 1, missed: 0, events: [] };
  const request = async ({ path, json }) => {
    if (path.includes('export')) return { rows: [], lastId: 0 };
    if (json === undefined) return { log: { head: 1 } };
    return json.mark === tip.mark
      ? tip
      : { ...tip, lost: 1, events: [{ name: 'authen.barber-rated', payload }] };
  };
  const [loads, warnings] = [[], []];
  const context = {
    env: {},
    host: { clock: { nowMs: () => 0 } },
    log: { warn: ({ error }) => warnings.push(error) },
    calls: { request: (_, sent) => request(sent).then((body) => ({ status: 200, json: () => body })) },
  };
  const warehouse = {
    call: async (_, { barbers }, { checkpoint }) => loads.push({ barbers, ...checkpoint }),
  };
  const saved = { cursor: { stream: 's', position: 1, mark: '1:5' }, backfill: { tables: [] } };
  await new EtlExtractor(etlSources[0], warehouse, saved, context).catchUp(new AbortController().signal);
  expect(loads).toMatchObject([
    { barbers: [[7, null, null, 45, false]], cursor: { mark: '1:9' }, backfill: { tables: ['barbers'] } },
    { backfill: { tables: [] } },
  ]);
  expect(warnings).toEqual([expect.stringContaining('lost 1 events')]);
});

it('reads the tables once more for a warehouse that has loaded an earlier version of them', async () => {
  const request = async (_, { path, json }) => {
    const feed =
      json === undefined ? { log: { head: 1 } } : { stream: 's', next: 1, missed: 0, events: [] };
    return { status: 200, json: () => (path.includes('export') ? { rows: [], lastId: 0 } : feed) };
  };
  const context = { env: {}, host: { clock: { nowMs: () => 0 } }, calls: { request } };
  const checkpoints = [{ cursor: { stream: 's', position: 1 }, backfill: { tables: [] } }];
  const firstStatements = [];
  async function call(_, _batch, { checkpoint }, first) {
    checkpoints.push(checkpoint);
    firstStatements.push(first);
  }

  for (let start = 0; start < 2; start++) {
    const extractor = new EtlExtractor(etlSources[0], { call }, checkpoints.at(-1), context);
    await extractor.catchUp(new AbortController().signal);
  }
  expect(firstStatements.filter(Boolean)).toEqual(['TRUNCATE dim_barber']);
});
