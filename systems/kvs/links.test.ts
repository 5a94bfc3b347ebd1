import { connect } from 'node:net';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { fetchClusterView, KvsTestCluster } from './testing/cluster.ts';
import { KvsInstanceProcess } from './testing/instance.ts';

/** Tests access control on replicas that have a cluster key. */

const key = 'the-key-of-this-test';
let cluster: KvsTestCluster;

beforeAll(async () => {
  cluster = await KvsTestCluster.start(2, { CLUSTER_KEY: key });
});

afterAll(() => cluster?.stop());

it('a replica with a wrong or missing cluster key is refused, and both sides log why', async () => {
  const strangers = [];
  for (const other of ['another-key', '']) {
    const { port } = await cluster.joiner();
    const view = [...cluster.addresses, `127.0.0.1:${port}`].join(',');
    const environment = { SOCKET_ADDRESS: `127.0.0.1:${port}`, VIEW: view, CLUSTER_KEY: other };
    const stranger = await new KvsInstanceProcess(port, environment).start();
    strangers.push(stranger);
    await stranger.line(/peer refused/);
    await cluster.at(0).line(new RegExp(`peer refused.*${other === '' ? 'key-missing' : 'key-'}`));
    expect(await fetchClusterView(cluster.at(0))).toEqual(cluster.addresses);
  }
  await Promise.all(strangers.map((stranger) => stranger.kill()));
});

it('changing the view requires the cluster key, but reading it does not', async () => {
  const member = { 'socket-address': '127.0.0.1:1' };
  for (const method of ['PUT', 'DELETE']) {
    expect((await cluster.at(0).ask(method, '/view', member)).status).toBe(401);
  }
  expect((await cluster.at(0).ask('GET', '/view')).status).toBe(200);
  const told = await cluster.at(0).ask('DELETE', '/view', member, { 'x-holdfast-key': key });
  expect(told.status).toBe(404);
});

it('garbage after the link preamble closes only that connection', async () => {
  const socket = connect({ port: cluster.at(0).port, host: '127.0.0.1' });
  socket.on('error', () => {});
  socket.write('HOLDLNK1');
  socket.write(Buffer.alloc(100_000, 0xff));
  await new Promise((resolve) => socket.once('close', resolve));
  expect((await cluster.at(0).ask('GET', '/health')).status).toBe(200);
});

it('a replica drains on SIGTERM despite open peer links', async () => {
  const [, second] = cluster.replicas as [KvsInstanceProcess, KvsInstanceProcess];
  expect(await second.stop('SIGTERM')).toBe(0);
  expect(second.lines.at(-1)).toContain('stopped');
});
