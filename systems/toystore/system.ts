import { defineSystem } from 'holdfast/topology';
import { buyCommand } from './buy-command.ts';
import { listToysCommand, showOrderCommand, toystoreLoadTestCommand } from './commands.ts';
import { ToystoreApi, toystoreRequestTimeoutMs } from './front-end/contract.ts';

export default defineSystem({
  name: 'toystore',
  summary: 'a shop whose orders are never lost, doubled or out of order, whichever part of it dies',
  services: {
    'toystore-catalog': {
      main: new URL('./catalog/main.ts', import.meta.url),
      port: 8101,
      deploy: { volumeGiB: 1 },
    },
    'toystore-order': {
      main: new URL('./order/main.ts', import.meta.url),
      port: 8111,
      instances: 3,
      env: { ORDER_ADDRESS: '{address}', ORDER_ADDRESSES: '{addresses}' },
      deploy: { volumeGiB: 10 },
    },
    toystore: { main: new URL('./front-end/main.ts', import.meta.url), port: 8100, api: ToystoreApi },
  },
  // The contract adds a route for each operation. This route forwards the alias URLs and the web page's
  // files.
  routes: [{ prefix: '/toystore', service: 'toystore', timeoutMs: toystoreRequestTimeoutMs }],
  commands: [listToysCommand, buyCommand, showOrderCommand],
  load: toystoreLoadTestCommand,
  drill: {
    clients: () => import('./load/drill.ts'),
    notice: 'A drill of the toy store places real orders, which can use up much of your stock.',
    stores: ['toystore-order'],
    outages: { 'catalog-down': 'toystore-catalog' },
    leader: async ({ instancesOf }) => {
      const { leaderOf } = await import('./load/replicas.ts');
      return leaderOf(instancesOf('toystore-order'));
    },
  },
  showcase: new URL('./experiment/showcase.ts', import.meta.url),
  try: [
    'npx holdfast toystore toys',
    'npx holdfast toystore buy Tux 2',
    'curl "{toystore}/products/Tux"',
    'http://{toystore}/ in a browser: the shop as its customers see it',
  ],
});
