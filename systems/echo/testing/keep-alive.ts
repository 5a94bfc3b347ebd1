import { Agent } from 'node:http';
import { callEcho } from '../load/call-echo.ts';
import { type LoadTestResult, LoadTestResultCounter } from './tally.ts';

/**
 * Runs simple closed-loop clients, each with one keep-alive connection, until `stop` resolves and each has
 * sent `atLeast` requests.
 */
export async function runKeepAliveClients(
  url: string,
  clients: number,
  stop: Promise<unknown>,
  atLeast = 0,
): Promise<LoadTestResult> {
  const tally = new LoadTestResultCounter(stop);
  const client = async (): Promise<void> => {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    for (let turn = 0; tally.isRunning || turn < atLeast; turn++) {
      await tally.send((number) => callEcho(url, agent, `k${number}`));
    }
    agent.destroy();
  };
  await Promise.all(Array.from({ length: clients }, client));
  return tally;
}
