import { join } from 'node:path';
import { keyHeader } from 'holdfast/std';
import type { ShowcaseContext, ShowcaseDemo } from 'holdfast/topology';
import { readInbox } from './inbox.ts';
import { demoOwnerUsername } from './logins.ts';
import { sendJsonRequest } from './request.ts';

const labelsByUsername: Readonly<Record<string, string>> = {
  anna: 'Enter as a customer',
  rosa: 'Enter as a barber',
  [demoOwnerUsername]: 'Enter as the owner',
};

/** `system.ts` gives the services this folder as `DEMO_MAIL_FOLDER`. */
const mailFolderOf = ({ dataFolder }: ShowcaseContext): string => join(dataFolder, 'mail');

const callAuthen = <Body>(
  { addressOf, clusterKey }: ShowcaseContext,
  operation: string,
  input?: object,
  headers?: Readonly<Record<string, string>>,
): Promise<Body> =>
  sendJsonRequest(addressOf('authen'), 'POST', `/rpc/${operation}`, input, {
    ...headers,
    [keyHeader]: clusterKey,
  });

/** Only authen knows whether the shop is a demo. It lists no account of any other shop. */
const demoAccountsOf = (context: ShowcaseContext): Promise<string[]> =>
  callAuthen(context, 'demoAccounts', undefined, context.pollingHeaders);

async function signInLinkOf(username: string, context: ShowcaseContext): Promise<URL> {
  const { url } = await callAuthen<{ url: string }>(context, 'demoLink', { username });
  return new URL(url);
}

export const demoEntrances: ShowcaseDemo = {
  async view(context) {
    const accounts = await demoAccountsOf(context);
    if (accounts.length === 0) return undefined;

    const entrances = Object.entries(labelsByUsername).filter(([username]) => accounts.includes(username));
    return {
      description:
        "Without a mail server, the demo's mails to any address arrive here. The newest comes first. " +
        'A booking stays "Waiting for the barber" until its barber or the owner confirms it too.',
      entrances: Object.fromEntries(entrances),
      inbox: await readInbox(mailFolderOf(context)),
    };
  },

  async enter(username, context) {
    const link = await signInLinkOf(username, context);
    // The visitor has clicked already, so the page does not ask again.
    link.search = 'now';
    return link.href;
  },

  async terminalLines(context) {
    const accounts = await demoAccountsOf(context);
    if (accounts.length === 0) return [];

    const lines = [`Without a mail server, the barbershop's mails are files in ${mailFolderOf(context)}`];
    if (accounts.includes(demoOwnerUsername)) {
      lines.push(
        `This link signs the barbershop's owner in, once: ${await signInLinkOf(demoOwnerUsername, context)}`,
      );
    }
    return lines;
  },
};
