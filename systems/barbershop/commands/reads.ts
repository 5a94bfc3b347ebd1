import { HoldfastError } from 'holdfast';
import { keyHeaders } from 'holdfast/service';
import type { SystemCommand } from 'holdfast/topology';

const timeoutMs = 10_000;
const readsLine = /^holdfast_db_reads_total\{.*?holdfast_db_server="([^"]*)".*\} (\d+)$/gm;
const roleLine = /^holdfast_db_role\{.*?holdfast_db_server="([^"]*)".*holdfast_db_role="(\w+)".*\} 1$/gm;

/** `holdfast barbershop reads`: sums the metric `holdfast.db.reads` over the instances of authen. */
export const databaseReadStatsCommand: SystemCommand = {
  name: 'reads',
  summary: "show how authen's reads are spread over its database servers",
  async run({ addressesOf, clusterKey, print }) {
    const pages = await Promise.all(addressesOf('authen').map((each) => fetchMetrics(each, clusterKey)));
    const metrics = pages.join('\n');

    const roles = new Map([...metrics.matchAll(roleLine)].map(([, server, role]) => [server, role]));
    const counts = new Map<string, number>();
    for (const [, server = '', count] of metrics.matchAll(readsLine)) {
      counts.set(server, (counts.get(server) ?? 0) + Number(count));
    }

    for (const server of [...counts.keys()].sort()) {
      print(`${server} ${roles.get(server)} ${counts.get(server)} reads`);
    }
  },
};

async function fetchMetrics(address: string, clusterKey: string | undefined): Promise<string> {
  const request = { headers: keyHeaders(clusterKey), signal: AbortSignal.timeout(timeoutMs) };
  const response = await fetch(`${address}/metrics`, request).catch((cause: Error) => {
    throw new HoldfastError('unavailable', `${address} cannot be reached (${cause.message}).`);
  });
  if (!response.ok) throw new HoldfastError('unavailable', `${address} responded ${response.status}.`);
  return response.text();
}
