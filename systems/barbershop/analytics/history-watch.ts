import { existsSync } from 'node:fs';
import type { Timer } from 'holdfast/host';
import type { ServiceContext } from 'holdfast/service';
import { limits } from './limits.ts';

/** Says once what a deletion of the warehouse means. The platform's rescue only names its file. */
export function watchHistory(file: string, context: ServiceContext): void {
  const { host, log } = context;
  let timer: Timer | undefined;

  function check(): void {
    if (existsSync(file)) {
      timer = host.clock.setTimer(limits.fileCheckMs, check);
      return;
    }
    log.warn({
      error:
        `The dashboard's history, ${file}, was deleted or moved, and no rescue saves it. ` +
        'Unless it is moved back, the next start builds it again, without deleted chats and appointments.',
    });
  }

  check();
  context.onDrain(() => timer?.cancel());
}
