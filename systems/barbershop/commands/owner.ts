import { keyHeaders } from 'holdfast/service';
import type { SystemCommand } from 'holdfast/topology';

/** `holdfast barbershop owner`: whoever can run this on the machine can become the owner. */
export const ownerCommand: SystemCommand = {
  name: 'owner',
  summary: 'print a link that sets up the shop, or that gives its owner a new password',
  usage: '[username]',
  async run({ args, addressOf, clusterKey, print, complain }) {
    if (args.some((arg) => /^--(data|config)(=|$)/.test(arg))) {
      complain('Options go first, as in: npx holdfast --data ../my-shop barbershop owner');
      return 2;
    }
    if (args.length > 1) {
      complain('Give one username, or none for the first owner.');
      return 2;
    }

    const response = await fetch(`${addressOf('authen')}/rpc/ownerLink`, {
      method: 'POST',
      headers: keyHeaders(clusterKey),
      body: JSON.stringify({ username: args[0] }),
      signal: AbortSignal.timeout(10_000),
    }).catch(() => undefined);
    if (response === undefined) {
      complain('The shop cannot be reached. Start it, and run this command with the same data folder.');
      return 1;
    }

    const { url, username, detail } = (await response.json()) as {
      url: string;
      username: string | null;
      detail: string;
    };
    if (!response.ok) {
      complain(detail);
      return 1;
    }
    const purpose = username === null ? 'Set up your shop' : `Choose a new password for ${username}`;
    print(`${purpose} with this link. It works once:`);
    print(url);
    return 0;
  },
};
