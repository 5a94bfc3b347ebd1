import { HoldfastError, keyHeader } from 'holdfast/std';
import { defineCommand } from './define.ts';
import { printReplicaRefusal, sendToReplica } from './request.ts';

const usage = '[add|remove <host:port>] [--replica N|host:port]';

/** `holdfast kvs view`: the members that a replica considers alive. */
export const clusterViewCommand = defineCommand({
  name: 'view',
  summary: 'show the known, reachable replicas; add or remove one',
  usage,
  options: ['replica'],
  wordCounts: [0, 2],
  async run(context, { words: [action, address], replica }) {
    if (action === undefined) {
      const response = await sendToReplica(context, replica, { method: 'GET', path: '/view' });
      if (response.status === 404) {
        throw new HoldfastError('not_found', `${response.replica} is a standalone store: it has no view.`);
      }
      if (response.status !== 200) return printReplicaRefusal(context, response);
      const members = Array.isArray(response.fields.view) ? response.fields.view : [];
      for (const member of members) context.print(String(member));
      return 0;
    }
    if (action !== 'add' && action !== 'remove') {
      throw new HoldfastError('invalid_argument', `Usage: npx holdfast kvs view ${usage}`);
    }
    const response = await sendToReplica(context, replica, {
      method: action === 'add' ? 'PUT' : 'DELETE',
      path: '/view',
      body: JSON.stringify({ 'socket-address': address }),
      // Only this request needs the cluster key, so no other carries it.
      headers: context.clusterKey === undefined ? {} : { [keyHeader]: context.clusterKey },
    });
    if (response.status >= 300) return printReplicaRefusal(context, response);
    context.print(`${address}: ${response.fields.result}`);
    return 0;
  },
});
