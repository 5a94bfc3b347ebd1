import { defineSystem } from 'holdfast/topology';
import { deleteCommand, getCommand, putCommand } from './commands/key-commands.ts';
import { causalTokenCommand } from './commands/token-command.ts';
import { clusterViewCommand } from './commands/view-command.ts';

export default defineSystem({
  name: 'kvs',
  summary: 'a key-value store on three replicas, causally consistent, available through any of them',
  services: {
    kvs: {
      main: new URL('./replica/main.ts', import.meta.url),
      port: 8090,
      instances: 3,
      env: { SOCKET_ADDRESS: '{address}', VIEW: '{addresses}' },
      deploy: { volumeGiB: 10 },
    },
  },
  routes: [{ prefix: '/kvs-service', service: 'kvs' }],
  commands: [putCommand, getCommand, deleteCommand, clusterViewCommand, causalTokenCommand],
  drill: { clients: () => import('./load/drill.ts'), stores: ['kvs'] },
  showcase: new URL('./experiment/showcase.ts', import.meta.url),
  try: [
    'npx holdfast kvs put greeting \'"hello"\'',
    'npx holdfast kvs get greeting --replica 3',
    'curl "{kvs}/kvs/greeting"',
    'curl "{gateway}/kvs-service/view"',
  ],
});
