import type { ExperimentContext, ExperimentPicture, PictureBox } from 'holdfast/topology';

/** The coordinator asks them in this order. */
export const participants = ['authen', 'chat', 'booking'];

/** Resolves to the ids of the transactions that hold locks, or to undefined if the service is down. */
export async function locksAt(service: string, context: ExperimentContext): Promise<string[] | undefined> {
  const instance = { name: service, address: context.addressOf(service) };
  return (await context.read<{ id: string }[]>(instance, '/_holdfast/locks'))?.map(({ id }) => id);
}

/** `storedDecision` is what a coordinator that was killed had stored just before that. */
export async function drawTwoPhaseCommit(
  context: ExperimentContext,
  storedDecision: string | undefined,
): Promise<ExperimentPicture> {
  const boxes = participants.map(async (name): Promise<PictureBox> => {
    const locks = await locksAt(name, context);
    const badge = locks?.length ? 'waits' : undefined;
    return { name, badge, facts: locks && { locks: locks.length } };
  });
  const facts = storedDecision === undefined ? undefined : { 'stored decision': storedDecision };
  return {
    rows: [[{ name: 'You' }], [{ name: 'gateway', badge: 'coordinator', facts }], await Promise.all(boxes)],
    links: ['You', ...participants].map((name) => ({ from: 'gateway', to: name })),
    caption:
      'The others know the gateway as gateway-coordinator. ' +
      'Each box below the gateway is a service with its own database. From its yes until it learns the ' +
      'decision, it holds a lock on the user. The lock is in the database, so it outlasts a crash, and ' +
      'any instance of the service can finish what another has promised.',
  };
}
