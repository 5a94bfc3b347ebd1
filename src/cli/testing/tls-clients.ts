// The clients of tls.soak.ts, in a network namespace of their own. They run until their parent process tells
// them to stop.

import { once } from 'node:events';
import { get } from 'node:http';
import { setTimeout } from 'node:timers/promises';
import type { TLSSocket } from 'node:tls';
import { WebSocket } from 'ws';
import { describeError, keyHeader } from '../../foundation/std/index.ts';
import { dial, useMutualTlsFor } from '../../foundation/tls/index.ts';
import type { Clients, DrillContext } from '../../operations/topology/index.ts';

const { PLACES = '', GATEWAY = '', CLUSTER_KEY = '', TEXT = '' } = process.env;
const places = JSON.parse(PLACES) as { service: string; name: string; host: string; port: number }[];
const system = (file: string) => import(new URL(`../../../systems/${file}`, import.meta.url).href);
useMutualTlsFor(({ port }) => places.some((each) => each.port === port && each.service !== 'gateway'));

const errors: string[] = [];
let operations = 0;
const instancesOf = (service: string) =>
  places
    .filter((each) => each.service === service)
    .map(({ name, host, port }) => ({ name, address: `http://${host}:${port}` }));
const addressesOf = (service: string) => instancesOf(service).map(({ address }) => address);
const context = {
  addressOf: (service: string) => (service === 'gateway' ? GATEWAY : addressesOf(service)[0]),
  addressesOf,
  instancesOf,
  clusterKey: CLUSTER_KEY,
  record({ client, error }) {
    operations += 1;
    if (error !== undefined) errors.push(`${client}: ${error}`);
  },
} as DrillContext;

/** The names in the certificates that each process has presented, in order. */
const presented: Record<string, string[]> = {};
let isOver = false;

/** The other clients keep their connections; this one needs a handshake for every request. */
async function reconnect(place: (typeof places)[number]): Promise<void> {
  const names: string[] = [];
  presented[place.name] = names;
  for (; !isOver; await setTimeout(250)) {
    const options = { ...place, path: '/_holdfast/settings', headers: { [keyHeader]: CLUSTER_KEY } };
    const error = await once(get({ ...options, createConnection: () => dial(place) }), 'response').then(
      ([response]) => {
        const name = String((response.socket as TLSSocket).getPeerCertificate?.().subject.CN);
        if (names.at(-1) !== name) names.push(name);
        return response.resume().statusCode === 200 ? undefined : `status ${response.statusCode}`;
      },
      describeError,
    );
    context.record({ client: place.name, startMs: 0, error });
  }
}

const { LoadTestUserFactory, urlsBehindGateway } = await system('barbershop/load/guests.ts');
const guests = new LoadTestUserFactory(urlsBehindGateway(GATEWAY));
const anna = await guests.join('anna', 'customer');
const ben = await guests.join('ben', 'employee');
const socket = new WebSocket(await guests.startChat(anna, ben), { headers: anna.headers });
await once(socket, 'open');
socket.send(JSON.stringify({ type: 'chat_message', message: TEXT }));
await new Promise((resolve) =>
  socket.on('message', (data) => String(data).includes(TEXT) && resolve(data)),
);
socket.close();

const clients: Clients[] = [];
for (const file of [
  'barbershop/load/drill.ts',
  'toystore/load/drill.ts',
  'barbershop/load/deletion-drill.ts',
]) {
  clients.push(await (await system(file)).startClients(context));
}
const reconnecting = places.map(reconnect);
const stopped = once(process, 'SIGTERM');
console.log('under load');
await stopped;
isOver = true;
await Promise.all([...reconnecting, ...clients.map((each) => each.stop())]);
const checks = (await Promise.all(clients.map((each) => each.check()))).flat();
const token = anna.headers.authorization.slice('Bearer '.length);
console.log(JSON.stringify({ operations, errors, checks, presented, token }));
process.exit(0);
