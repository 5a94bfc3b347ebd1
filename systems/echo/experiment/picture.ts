import type { ExperimentContext, ExperimentPicture, PictureBox, RunningInstance } from 'holdfast/topology';

const shownLogLines = 4;

/** Resolves to undefined if the instance of A does not respond. */
export async function ownDelayOf(
  instance: RunningInstance,
  context: ExperimentContext,
): Promise<number | undefined> {
  return (await context.read<{ seconds: number }>(instance, '/delay'))?.seconds;
}

export async function drawEcho(
  context: ExperimentContext,
  lastResponses: Readonly<Record<string, string>>,
): Promise<ExperimentPicture> {
  const { instancesOf, readLog } = context;
  const boxOf = async (instance: RunningInstance): Promise<PictureBox> => {
    const seconds = await ownDelayOf(instance, context);
    return { name: instance.name, facts: seconds ? { 'its own delay': `${seconds} s` } : {} };
  };

  const callers = instancesOf('echo-b').map(({ name }) => ({ name }));
  const providers = await Promise.all(instancesOf('echo-a').map(boxOf));
  const links = callers.flatMap(({ name: caller }) => [
    { from: 'You', to: caller },
    ...providers.map(({ name }) => ({ from: caller, to: name })),
  ]);
  return {
    rows: [[{ name: 'You', facts: lastResponses }], callers, providers],
    links,
    caption: 'B is echo-b, and A is echo-a. B may call any instance of A.',
    details: {
      "B's log": (await readLog('echo-b')).slice(-shownLogLines),
      "A's log": (await readLog('echo-a')).slice(-shownLogLines),
    },
  };
}
