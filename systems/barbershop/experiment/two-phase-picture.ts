import type { ExperimentContext, ExperimentMoment, ExperimentPicture, PictureBox } from 'holdfast/topology';
import type { NotedTransaction, NotedVotes } from 'holdfast/transactions';

/** The coordinator asks them in this order. */
export const participants = ['authen', 'chat', 'booking'];

/** Resolves to the ids of the transactions that hold locks, or to undefined if the service is down. */
export async function locksAt(service: string, context: ExperimentContext): Promise<string[] | undefined> {
  const instance = { name: service, address: context.addressOf(service) };
  return (await context.read<{ id: string }[]>(instance, '/_holdfast/locks'))?.map(({ id }) => id);
}

export async function drawTwoPhaseCommit(context: ExperimentContext): Promise<ExperimentPicture> {
  const lockCounts = participants.map(async (name) => (await locksAt(name, context))?.length);
  return pictureOf(await Promise.all(lockCounts), context.present);
}

export function recallTwoPhaseCommit(moment: ExperimentMoment): ExperimentPicture {
  return pictureOf(
    participants.map((name) => moment.stateOf(name, 'locks')),
    moment,
  );
}

function factsOfCoordinator({ stateOf }: ExperimentMoment): PictureBox['facts'] {
  const transaction = stateOf<NotedTransaction>('gateway', '2pc');
  if (transaction === undefined) return { transaction: 'none seen' };

  const noted = stateOf<NotedVotes>('gateway', 'votes');
  const votes = noted?.tag === transaction.tag ? noted.byParticipant : undefined;
  return {
    votes: votes === undefined ? 'unknown' : Object.entries(votes).map(([name, vote]) => `${name} ${vote}`),
    'stored decision': transaction.decision ?? 'none yet',
  };
}

/** `lockCounts` has the number of each participant's locks, if that is known. */
function pictureOf(
  lockCounts: readonly (number | undefined)[],
  moment: ExperimentMoment,
): ExperimentPicture {
  const coordinator = { name: 'gateway', badge: 'coordinator', facts: factsOfCoordinator(moment) };
  const boxes = participants.map((name, index): PictureBox => {
    const locks = lockCounts[index];
    return { name, badge: locks ? 'waits' : undefined, facts: { locks: locks ?? 'unknown' } };
  });
  return {
    rows: [[{ name: 'You' }], [coordinator], boxes],
    links: ['You', ...participants].map((name) => ({ from: 'gateway', to: name })),
    caption:
      'The gateway shows its latest deletion, of any client. The others know it as gateway-coordinator. ' +
      'Each box below the gateway is a service with its own database. From its yes until it learns the ' +
      'decision, it holds a lock on the user. The lock is in the database, so it outlasts a crash, and ' +
      'any instance of the service can finish what another has promised.',
  };
}
