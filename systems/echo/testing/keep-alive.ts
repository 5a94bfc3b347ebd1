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

/**
 * Sends some requests to each URL, one at a time. The first ones open connections and compile code, so a load
 * at a fixed rate would queue behind them and miss B's deadline on a slow machine.
 */
export async function warmUpEchoCalls(...urls: readonly string[]): Promise<void> {
  for (const url of urls) await runKeepAliveClients(url, 1, Promise.resolve(), 20);
}
