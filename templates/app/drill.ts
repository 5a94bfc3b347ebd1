import { setTimeout } from 'node:timers/promises';
import type { Clients, DrillContext } from 'holdfast/topology';

/** Requests quotes while `holdfast drill` breaks the services, and reports every wrong one. */
export async function startClients({ addressOf, record }: DrillContext): Promise<Clients> {
  const wrong: string[] = [];
  let isStopped = false;
  const running = (async () => {
    for (let quantity = 1; !isStopped; quantity++) {
      const startMs = performance.now();
      try {
        const response = await fetch(`${addressOf('gateway')}/quotes/tea?quantity=${quantity}`);
        const { cents } = (await response.json()) as { cents: number };
        if (!response.ok) throw new Error(`status ${response.status}`);
        if (cents !== 250 * quantity) wrong.push(`${quantity} tea cost ${cents} cents`);
        record({ client: 'customer', startMs });
      } catch (error) {
        record({ client: 'customer', startMs, error: String(error) });
      }
      await setTimeout(20);
    }
  })();
  return {
    async stop() {
      isStopped = true;
      await running;
    },
    check: async () => [{ name: 'right-quotes', counterExample: wrong.slice(0, 5) }],
  };
}
