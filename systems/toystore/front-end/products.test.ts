import { InvalidationSource } from 'holdfast/cache';
import { createSimulation } from 'holdfast/simulator';
import { Meter } from 'holdfast/telemetry';
import { expect, it } from 'vitest';
import { createLogger } from '../../../src/foundation/telemetry/index.ts';
import { CachedProductReader } from './products.ts';

it('drops every toy and the list when the catalog invalidates more toys than it can name', async () => {
  const simulation = createSimulation({ seed: 1 });
  const catalog = simulation.host('catalog');
  const source = new InvalidationSource({ host: catalog, address: 'catalog:8101', session: 'first' });
  catalog.network.listen(
    { host: 'catalog', port: 8101 },
    (connection) => source.accept(connection),
    () => {},
  );

  let quantity = 100;
  const calls = { request: async () => ({ status: 200, json: () => ({ data: { quantity } }) }) };
  const log = createLogger({ format: 'text', level: 'error', write() {} });
  const context = { host: simulation.host('front'), env: {}, meter: new Meter(), log, calls };
  const products = new CachedProductReader(context, 10);
  const readBoth = () => Promise.all([products.read('Fox', () => {}), products.readAll()]);
  products.follow('catalog:8101', 'front:8100', () => {});
  simulation.runFor(2_000);
  await readBoth();
  expect(products.statistics.held).toEqual(['Fox']);

  quantity = 98;
  const names = Array.from({ length: 20_000 }, (_, index) => `toy-${index}`);
  source.publish(['Fox', ...names], () => {});
  simulation.runFor(100);

  expect(await readBoth()).toEqual([{ quantity: 98 }, { quantity: 98 }]);
});
