import type { ExperimentContext, ExperimentPicture, PictureBox } from 'holdfast/topology';
import { type Conversation, socketCountAt } from './conversation.ts';
import type { Deletion } from './deletion.ts';

const shownMessages = 9;

function memberBoxes(conversation: Conversation | undefined): PictureBox[] {
  const { customer, barber, sentCount = 0 } = conversation ?? {};
  return [
    {
      name: 'Kim',
      facts: customer && { reconnections: customer.reconnectionCount, sent: sentCount },
    },
    {
      name: 'Lee',
      facts: barber && {
        reconnections: barber.reconnectionCount,
        received: barber.received.slice(-shownMessages),
      },
    },
  ];
}

export async function drawChat(
  context: ExperimentContext,
  conversation: Conversation | undefined,
  deletion: Deletion | undefined,
): Promise<ExperimentPicture> {
  const members = memberBoxes(conversation);
  const instances = await Promise.all(
    context.instancesOf('chat').map(async (instance): Promise<PictureBox> => {
      const sockets = await socketCountAt(instance, context);
      return { name: instance.name, facts: sockets === undefined ? {} : { WebSockets: sockets } };
    }),
  );

  const others = [{ name: 'authen' }, { name: 'gateway' }, { name: 'booking' }];
  return {
    rows: [members, others, instances],
    links: [...members, { name: 'authen' }, { name: 'booking' }, ...instances].map(({ name }) => ({
      from: 'gateway',
      to: name,
    })),
    caption:
      'Kim is a customer, and Lee a barber. authen keeps the accounts. The instances of chat share one ' +
      'database. A replay shows a chat message only where Kim sends it and where Lee receives it.',
    lists: { "The steps of Kim's deletion": (await deletion?.lines()) ?? [] },
  };
}
