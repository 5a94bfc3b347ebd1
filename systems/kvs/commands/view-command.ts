import type { SystemCommand } from 'holdfast/topology';
import { readArguments } from './arguments.ts';
import { refusalIn, send } from './request.ts';

const usage = 'view [add|remove <host:port>] [--replica N|host:port]';

/** `holdfast kvs view`: the members that a replica considers alive. */
export const view: SystemCommand = {
  name: 'view',
  summary: 'show the known, reachable replicas; add or remove one',
  usage: usage.slice('view '.length),
  async run(context) {
    const { words, replica } = readArguments(context.args, usage, ['replica'], { min: 0, max: 2 });
    const [action, address] = words;
    if (action === undefined) {
      const response = await send(context, replica, { method: 'GET', path: '/view' });
      if (response.status !== 200) {
        const alone = `${response.replica} is a standalone store: it has no view.`;
        context.complain(response.status === 404 ? alone : refusalIn(response));
        return 1;
      }
      const members = Array.isArray(response.fields.view) ? response.fields.view : [];
      for (const member of members) context.print(String(member));
      return 0;
    }
    if ((action !== 'add' && action !== 'remove') || address === undefined) {
      context.complain(`Usage: npx holdfast kvs ${usage}`);
      return 2;
    }
    const response = await send(context, replica, {
      method: action === 'add' ? 'PUT' : 'DELETE',
      path: '/view',
      body: JSON.stringify({ 'socket-address': address }),
      isInternal: true,
    });
    if (response.status < 300) {
      context.print(`${address}: ${response.fields.result}`);
      return 0;
    }
    context.complain(refusalIn(response));
    return 1;
  },
};
