import { existsSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import type { Clients, DrillContext } from '../../operations/topology/index.ts';

/**
 * Runs one client that calls any instance that responds. Its check fails with the text of `VERDICT`, or is
 * not evaluated for the reason in `NOT_JUDGED`. Its clean-up fails with `LEFT_BEHIND`. The check waits until
 * the file `CHECKS_AFTER` exists.
 */
export async function startClients({ addressesOf, record }: DrillContext): Promise<Clients> {
  const addresses = addressesOf('echo-a');
  let isOver = false;
  const running = (async () => {
    for (let at = 0; !isOver;) {
      const startMs = performance.now();
      const asked = fetch(`${addresses[at % addresses.length]}/asked`, {
        signal: AbortSignal.timeout(200),
      });
      const isAnswered = await asked.then(
        async (answer) => (await answer.text()) !== '',
        () => false,
      );
      if (isAnswered) record({ client: 'client', startMs });
      else at++;
      await setTimeout(10);
    }
  })();
  return {
    async stop() {
      isOver = true;
      await running;
    },
    async check() {
      const { VERDICT, NOT_JUDGED, CHECKS_AFTER } = process.env;
      while (CHECKS_AFTER !== undefined && !existsSync(CHECKS_AFTER)) await setTimeout(10);
      if (NOT_JUDGED !== undefined) return [{ name: 'satisfied', notJudged: NOT_JUDGED }];
      return [{ name: 'satisfied', counterExample: VERDICT === undefined ? [] : [VERDICT] }];
    },
    async cleanUp() {
      const { LEFT_BEHIND } = process.env;
      if (LEFT_BEHIND !== undefined) throw new Error(LEFT_BEHIND);
    },
  };
}
