import { Agent } from 'node:http';
import { setTimeout } from 'node:timers/promises';
import type { Clients, DrillContext } from 'holdfast/topology';
import { callEcho } from './call-echo.ts';

const clientCount = 8;
/** Pause between a response and the next request. */
const restMs = 50;

/** Starts clients that call B through the gateway, and compare each response with what they sent. */
export async function startClients(context: DrillContext): Promise<Clients> {
  const [gateway] = context.instancesOf('gateway');
  const url =
    gateway === undefined
      ? `${context.addressOf('echo-b')}/call-echo`
      : `${gateway.address}/echo-b/call-echo`;
  const wrong: string[] = [];
  let isOver = false;
  const run = async (client: string): Promise<void> => {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    for (let count = 0; !isOver; count++) {
      const startMs = performance.now();
      const error = await callEcho(url, agent, `${client}.${count}`);
      context.record({ client, startMs, error });
      if (error?.startsWith('200 ')) wrong.push(`${client}.${count} came back as ${error.slice(4)}`);
      await setTimeout(restMs);
    }
    agent.destroy();
  };
  const running = Promise.all(Array.from({ length: clientCount }, (_, index) => run(`client${index + 1}`)));
  return {
    async stop() {
      isOver = true;
      await running;
    },
    check: async () => [{ name: 'right-answers', counterExample: wrong.slice(0, 5) }],
  };
}
