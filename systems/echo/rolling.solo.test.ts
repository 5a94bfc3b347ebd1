import { afterEach, describe, expect, it } from 'vitest';
import { runKeepAliveClients, warmUpEchoCalls } from './testing/keep-alive.ts';
import { runEchoLoadUntil, runGrpcLoadUntil, runHttpPostLoadUntil } from './testing/load.ts';
import { RunningTopology } from './testing/topology.ts';

let topology: RunningTopology | undefined;

afterEach(async () => {
  await topology?.close();
  topology = undefined;
});

// The clients use both protocols. The soak test also has B call A over HTTP.
describe('a rolling restart, B calling A over gRPC', () => {
  it('a rolling restart of A, then of B, fails no request', async () => {
    const running = await RunningTopology.start('grpc');
    topology = running;
    const [gateway = ''] = running.addressesOf('gateway');
    const viaGateway = `${gateway}/echo-b/call-echo`;
    const direct = running.addressesOf('echo-b').map((address) => `${address}/call-echo`);
    await warmUpEchoCalls(viaGateway, ...direct);

    const restartA = running.restart('echo-a');
    const ofA = await Promise.all([
      runEchoLoadUntil(viaGateway, 30, restartA),
      runHttpPostLoadUntil(`${gateway}/echo-a/echo`, 20, restartA),
      runGrpcLoadUntil(gateway, 50, restartA),
      ...direct.map((url) => runEchoLoadUntil(url, 25, restartA)),
      runKeepAliveClients(viaGateway, 1, restartA),
    ]);
    await restartA;
    const restartB = running.restart('echo-b');
    const ofB = await Promise.all([
      runEchoLoadUntil(viaGateway, 80, restartB),
      runHttpPostLoadUntil(viaGateway, 20, restartB),
      runKeepAliveClients(viaGateway, 1, restartB),
    ]);
    await restartB;

    expect(ofA.flatMap(({ failures }) => failures).join('\n')).toBe('');
    expect(ofB.flatMap(({ failures }) => failures).join('\n')).toBe('');
    for (const { sent } of [...ofA, ...ofB]) expect(sent).toBeGreaterThan(10);
  });
});
