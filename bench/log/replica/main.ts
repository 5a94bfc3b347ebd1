import { randomUUID } from 'node:crypto';
import type { Host } from 'holdfast/host';
import { nodeHost } from 'holdfast/host/node';
import { linkMagic } from 'holdfast/link';
import { openReplicatedLog, type ReplicatedLog } from 'holdfast/replicated-log';
import { defineService, runService } from 'holdfast/service';
import { must } from 'holdfast/std';
import { serveKeyValueOverHttp } from './http.ts';
import { serveKeyValueOverLinks } from './links.ts';
import { KeyValueStateMachine } from './values.ts';

/**
 * One replica of a key-value store on the replicated log, with only the etcd features that the benchmark
 * needs. Peer traffic and HTTP share one port, as in any service. Clients of the binary link protocol use a
 * second port.
 */
const { ID, MEMBERS, DATA_DIR, LINK_ADDRESS, PORT } = process.env;
const members = must(MEMBERS, 'MEMBERS')
  .split(',')
  .map((address, at) => ({ id: at + 1, address }));
const host = nodeHost({ faultsAllowed: false });
const values = new KeyValueStateMachine();

const replica = defineService({
  name: 'log-replica',
  async http(app, context) {
    const log = await open(context.host);
    context.acceptConnections(linkMagic, (connection) => log.accept(connection));
    serveKeyValueOverHttp(app, log, values);
    const address = must(LINK_ADDRESS, 'LINK_ADDRESS');
    await serveKeyValueOverLinks({ host: context.host, address, session: randomUUID(), log, values });
  },
});
await runService(replica, { host, port: Number(PORT), listenOn: '127.0.0.1' });

function open(on: Host): Promise<ReplicatedLog> {
  const fatal = (message: string): void => {
    console.error(message);
    process.exit(1);
  };
  const options = { host: on, id: Number(ID), members, folder: DATA_DIR, machine: values, fatal };
  return new Promise((resolve, reject) => {
    openReplicatedLog(options, (opened) =>
      opened.ok ? resolve(opened.log) : reject(new Error(opened.message)),
    );
  });
}
