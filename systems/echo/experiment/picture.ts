import type {
  ExperimentContext,
  ExperimentMoment,
  ExperimentPicture,
  PictureBox,
  RunningInstance,
} from 'holdfast/topology';
import type { DelayedCallCounts } from '../service-a/delayed-calls.ts';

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
  lastResponses: PictureBox['facts'],
): Promise<ExperimentPicture> {
  const { instancesOf, readLog } = context;
  const providers = instancesOf('echo-a').map(async (instance) =>
    boxOfProvider(instance.name, await ownDelayOf(instance, context), context.present),
  );
  return {
    ...pictureOf(context, lastResponses, await Promise.all(providers)),
    details: {
      "B's log": (await readLog('echo-b')).slice(-shownLogLines),
      "A's log": (await readLog('echo-a')).slice(-shownLogLines),
    },
  };
}

export function recallEcho(context: ExperimentContext, moment: ExperimentMoment): ExperimentPicture {
  const { stateOf } = moment;
  const providers = context
    .instancesOf('echo-a')
    .map(({ name }) => boxOfProvider(name, stateOf(name, 'delay'), moment));
  return pictureOf(context, stateOf('You', 'client'), providers);
}

/** A killed instance has lost its calls. */
export function delayedCallsOf(name: string, { isUp, stateOf }: ExperimentMoment): DelayedCallCounts {
  const noted = isUp(name) ? stateOf<DelayedCallCounts>(name, 'delayed calls') : undefined;
  return noted ?? { waiting: 0, late: 0 };
}

function boxOfProvider(name: string, delayS: number | undefined, moment: ExperimentMoment): PictureBox {
  if (!delayS) return { name, facts: {} };
  return {
    name,
    facts: { 'its own delay': `${delayS} s`, 'calls running': delayedCallsOf(name, moment).waiting },
  };
}

function pictureOf(
  context: ExperimentContext,
  lastResponses: PictureBox['facts'],
  providers: readonly PictureBox[],
): ExperimentPicture {
  const callers = context.instancesOf('echo-b').map(({ name }) => ({ name }));
  const links = callers.flatMap(({ name: caller }) => [
    { from: 'You', to: caller },
    ...providers.map(({ name }) => ({ from: caller, to: name })),
  ]);
  return {
    rows: [[{ name: 'You', facts: lastResponses }], callers, providers],
    links,
    caption: 'B is echo-b, and A is echo-a. B may call any instance of A.',
  };
}
