import { afterEach, describe, expect, it } from 'vitest';
import { EchoTestCluster } from './testing/cluster.ts';
import { warmUpEchoCalls } from './testing/keep-alive.ts';
import { runEchoLoadUntil } from './testing/load.ts';

let cluster: EchoTestCluster | undefined;

afterEach(async () => {
  await cluster?.stop();
});

async function pass(ms: number): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, ms));
}

// The soak test also covers HTTP.
describe('over gRPC at 200 requests/s', () => {
  it('no request fails when two instances are killed with -9 in turn', async () => {
    const made = await EchoTestCluster.start('grpc');
    cluster = made;
    await warmUpEchoCalls(made.callEcho);
    const { failures, sent } = await runEchoLoadUntil(made.callEcho, 200, killTwice(made));
    expect(failures).toEqual([]);
    expect(sent).toBeGreaterThan(300);
  });
});

/** Kills both instances in turn, restarting the first in between. */
async function killTwice(made: EchoTestCluster): Promise<void> {
  const [first, second] = made.instances;
  await pass(700);
  await first?.kill();
  await pass(700);
  await made.startA(1);
  await pass(500);
  await second?.kill();
  await pass(700);
}

describe('a registry outage', () => {
  // The outage lasts longer than the registration leases. The soak test uses an outage of 30 s.
  it('no request fails during a registry outage or after its restart', async () => {
    const made = await EchoTestCluster.start('http');
    cluster = made;
    await warmUpEchoCalls(made.callEcho);
    const { failures } = await runEchoLoadUntil(made.callEcho, 200, registryAway(made, 8_000));
    expect(failures).toEqual([]);
  });
});

async function registryAway(made: EchoTestCluster, forMs: number): Promise<void> {
  await made.registry.kill();
  await pass(forMs);
  await made.restartRegistry();
  await Promise.all(made.instances.map((a) => a.line(/ registered .*again/)));
  await made.instances[0]?.kill();
  await pass(1_000);
}
