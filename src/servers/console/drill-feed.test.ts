import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { DrillEventFeed } from './drill-feed.ts';
import { SupervisorBackend } from './platform.ts';

it('the drill feed reconnects after a broken connection, but not after close', async () => {
  const server = createServer((_, response) => response.flushHeaders()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const { clock } = nodeHost({ faultsAllowed: false });
  let pauses = 0;
  const feed = new DrillEventFeed({
    platform: new SupervisorBackend({ port, key: '' }),
    clock: {
      nowMs: () => clock.nowMs(),
      wallMs: () => clock.wallMs(),
      setTimer: (_, run) => {
        pauses += 1;
        return clock.setTimer(0, run);
      },
    },
    onEvent: () => {},
  });
  const asked = async (): Promise<ServerResponse> => (await once(server, 'request'))[1] as ServerResponse;
  const first = asked();
  feed.follow();
  const broken = await first;
  const second = asked();
  broken.destroy();
  const gone = once(await second, 'close');
  feed.close();
  await gone;
  expect(pauses).toBe(1);
  server.close();
});
