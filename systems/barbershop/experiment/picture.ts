import type { ExperimentContext, ExperimentMoment, ExperimentPicture, PictureBox } from 'holdfast/topology';
import type { NotedTransaction } from 'holdfast/transactions';
import { type Conversation, socketCountAt } from './conversation.ts';
import { type Deletion, describeSagaSteps } from './deletion.ts';

const shownMessages = 9;

/** What the picture shows. Whatever is undefined is unknown. */
interface ChatState {
  readonly members: readonly PictureBox[];
  readonly instances: readonly { readonly name: string; readonly sockets: number | undefined }[];
  readonly saga: NotedTransaction | undefined;
  readonly deletionLines: readonly string[];
}

/** Returns the boxes of the two members, by their names. */
export function memberBoxesOf(conversation: Conversation | undefined): Record<string, PictureBox> {
  const { customer, barber, sentCount = 0 } = conversation ?? {};
  const received = barber?.received.slice(-shownMessages) ?? [];
  return {
    Kim: { name: 'Kim', facts: { reconnections: customer?.reconnectionCount ?? 0, sent: sentCount } },
    Lee: { name: 'Lee', facts: { reconnections: barber?.reconnectionCount ?? 0, received } },
  };
}

export async function drawChat(
  context: ExperimentContext,
  conversation: Conversation | undefined,
  deletion: Deletion | undefined,
): Promise<ExperimentPicture> {
  const instances = context
    .instancesOf('chat')
    .map(async (instance) => ({ name: instance.name, sockets: await socketCountAt(instance, context) }));

  return pictureOf({
    members: Object.values(memberBoxesOf(conversation)),
    instances: await Promise.all(instances),
    saga: context.present.stateOf('gateway', 'saga'),
    deletionLines: (await deletion?.lines()) ?? [],
  });
}

export function recallChat(
  context: ExperimentContext,
  { stateOf, isUp }: ExperimentMoment,
): ExperimentPicture {
  const saga = stateOf<NotedTransaction>('gateway', 'saga');
  return pictureOf({
    members: ['Kim', 'Lee'].map((name) => stateOf<PictureBox>(name, 'client') ?? { name }),
    instances: context
      .instancesOf('chat')
      .map(({ name }) => ({ name, sockets: isUp(name) ? stateOf(name, 'sockets') : undefined })),
    saga,
    deletionLines: describeSagaSteps(saga?.steps ?? []),
  });
}

function factsOfSaga({ steps }: NotedTransaction): PictureBox['facts'] {
  const current = steps.find(({ state }) => state !== 'done' && state !== 'skipped');
  if (current === undefined) return { 'saga step': 'all done' };
  return { 'saga step': current.name, attempts: current.attempts };
}

function pictureOf({ members, instances, saga, deletionLines }: ChatState): ExperimentPicture {
  const others = [
    { name: 'authen' },
    { name: 'gateway', facts: saga && factsOfSaga(saga) },
    { name: 'booking' },
  ];
  const chats = instances.map(({ name, sockets }) => ({
    name,
    facts: sockets === undefined ? {} : { WebSockets: sockets },
  }));
  return {
    rows: [members, others, chats],
    links: [...members, { name: 'authen' }, { name: 'booking' }, ...instances].map(({ name }) => ({
      from: 'gateway',
      to: name,
    })),
    caption:
      'Kim is a customer, and Lee a barber. authen keeps the accounts. The instances of chat share one ' +
      'database. A replay shows a chat message only where Kim sends it and where Lee receives it.',
    lists: { "The steps of Kim's deletion": deletionLines },
  };
}
