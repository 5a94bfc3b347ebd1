import { keyHeaders } from 'holdfast/service';
import type { SystemCommand } from 'holdfast/topology';

/** `holdfast barbershop admin anna`: any user who can run this on the machine can create the first admin. */
export const adminCommand: SystemCommand = {
  name: 'admin',
  summary: 'make a user who has signed up an admin',
  usage: '<username>',
  async run({ args, addressOf, clusterKey, running, print, complain }) {
    const [username, ...rest] = args;
    if (username === undefined || username === '' || rest.length > 0) {
      complain('Give one username: npx holdfast barbershop admin anna');
      return 2;
    }
    const address = addressOf('authen');
    const url = `${address}/_holdfast/admins/${encodeURIComponent(username)}`;
    const headers = keyHeaders(clusterKey);
    let response: Response;
    try {
      response = await fetch(url, { method: 'PUT', headers, signal: AbortSignal.timeout(10_000) });
    } catch (cause) {
      const hint = running ? '' : ' Nothing runs: start it with `npx holdfast up`.';
      complain(`${address} cannot be reached (${(cause as Error).message}).${hint}`);
      return 1;
    }
    if (response.ok) {
      print(`${username} is an admin now, and has to sign in again.`);
      return 0;
    }
    const { detail } = (await response.json()) as { detail: string };
    complain(response.status === 404 ? `${username} has not signed up yet: do that first.` : detail);
    return 1;
  },
};
