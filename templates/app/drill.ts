import { setTimeout } from 'node:timers/promises';
import type { Clients, DrillContext } from 'holdfast/topology';

/** Places orders while `holdfast drill` breaks the services. Each accepted one must get exactly one mail. */
export async function startClients({ addressOf, record }: DrillContext): Promise<Clients> {
  const email = `${crypto.randomUUID()}@example.com`;
  const accepted: string[] = [];
  let isStopped = false;
  const running = (async () => {
    while (!isStopped) {
      const [id, startMs] = [crypto.randomUUID(), performance.now()];
      try {
        const body = JSON.stringify({ id, email, cents: 250 });
        const response = await fetch(`${addressOf('gateway')}/orders`, { method: 'POST', body });
        const text = await response.text();
        if (!response.ok) throw new Error(`status ${response.status}: ${text}`);
        accepted.push(id);
        record({ client: 'customer', startMs });
      } catch (error) {
        record({ client: 'customer', startMs, error: String(error) });
      }
      await setTimeout(20);
    }
  })();
  const wrongMails = async (): Promise<string[]> => {
    const response = await fetch(`${addressOf('gateway')}/mail/${email}`);
    const mails = response.ok ? ((await response.json()) as string[]) : [];
    const counts = accepted.map((id) => [id, mails.filter((mail) => mail.includes(id)).length]);
    return counts.filter(([, count]) => count !== 1).map(([id, count]) => `order ${id} has ${count} mails`);
  };
  return {
    async stop() {
      isStopped = true;
      await running;
    },
    async check() {
      // Mail arrives a moment after its order.
      for (let tries = 0; tries < 50 && (await wrongMails()).length > 0; tries++) await setTimeout(200);
      return [{ name: 'one-mail-per-order', counterExample: (await wrongMails()).slice(0, 5) }];
    },
  };
}
