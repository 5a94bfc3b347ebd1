import { loadavg } from 'node:os';
import path from 'node:path';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { ServiceProcess } from 'holdfast/service/testing';
import { createBenchDataFolder } from '../kvs/disk.ts';
import { requireProgram } from '../measure/programs.ts';
import { measureAuthServiceThroughput } from './accounts.ts';
import {
  type ChatServerCandidate,
  chatCandidateNames,
  productionEnvVariables,
  startHoldfastChatCandidate,
  startSocketIoCandidate,
} from './candidates.ts';
import { measureChatFanOut } from './fan-out.ts';
import { writeChatReport } from './results.ts';
import { measureMessageStorageRate } from './storing.ts';

/**
 * Measures the barbershop example's chat service against socket.io, its authentication service's throughput,
 * and message storage rates.
 */
export async function benchChat(): Promise<void> {
  requireProgram('wrk', 'wrk');
  const [loadBefore = 0] = loadavg();
  const folder = createBenchDataFolder();
  const folderOf = (name: string): string => path.join(folder, name);
  const authen = new ServiceProcess('systems/barbershop/authen/main.ts', {
    env: { ...productionEnvVariables, HOLDFAST_DATA: folderOf('authen') },
  });
  const candidates: ChatServerCandidate[] = [];
  try {
    await authen.start();
    candidates.push(await startSocketIoCandidate());
    candidates.push(await startHoldfastChatCandidate(chatCandidateNames.keepsNothing, authen, ':memory:'));
    candidates.push(await startHoldfastChatCandidate(chatCandidateNames.durable, authen, folderOf('chat')));
    const fanOuts = await measureChatFanOut(candidates);
    const accounts = await measureAuthServiceThroughput(authen);
    const stored = {
      SQLite: await measureMessageStorageRate({ file: folderOf('storing.sqlite') }),
      PostgreSQL: await withPostgres(measureMessageStorageRate),
    };
    writeChatReport({ fanOuts, accounts, stored, folder, loadBefore });
  } finally {
    await Promise.all([...candidates.map((candidate) => candidate.stop()), authen.kill()]);
  }
}

async function withPostgres(measure: typeof measureMessageStorageRate): Promise<number> {
  const { place, remove } = await newPostgres();
  try {
    return await measure(place);
  } finally {
    await remove();
  }
}
