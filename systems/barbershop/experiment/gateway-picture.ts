import type { ExperimentContext, ExperimentMoment, ExperimentPicture, PictureBox } from 'holdfast/topology';

/** The service behind the gateway that the lesson calls. */
export const service = 'authen';

/** What the gateway knows of the instances of a service. */
export interface Upstream {
  readonly service: string;
  readonly inFlightMax: number;
  readonly instances: readonly {
    readonly id: string;
    readonly breaker: string;
    readonly nextProbeInMs?: number;
    readonly inFlight: number;
  }[];
}

export async function readUpstream(context: ExperimentContext): Promise<Upstream | undefined> {
  const gateway = { name: 'gateway', address: context.addressOf('gateway') };
  const path = `/_holdfast/calls?service=${service}`;
  return (await context.read<{ upstreams: Upstream[] }>(gateway, path))?.upstreams[0];
}

/** Each of `lastResults` names the instance that responded, if one did. */
export async function drawGateway(
  context: ExperimentContext,
  lastResults: readonly { readonly instance: string | undefined }[],
): Promise<ExperimentPicture> {
  const upstream = await readUpstream(context);
  const boxes = context.instancesOf(service).map(({ name }) => {
    const responses = lastResults.filter(({ instance }) => instance === name).length;
    return { name, facts: { ...factsOf(name, upstream), responses } };
  });
  return pictureOf(boxes);
}

export function recallGateway(
  context: ExperimentContext,
  { stateOf }: ExperimentMoment,
): ExperimentPicture {
  const upstream = stateOf<Upstream[]>('gateway', 'upstreams')?.find((each) => each.service === service);
  return pictureOf(
    context.instancesOf(service).map(({ name }) => ({ name, facts: factsOf(name, upstream) })),
  );
}

function factsOf(instance: string, upstream: Upstream | undefined): PictureBox['facts'] {
  const known = upstream?.instances.find(({ id }) => id === instance);
  if (upstream === undefined || known === undefined) return { breaker: 'unknown', 'in flight': 'unknown' };
  return { breaker: known.breaker, 'in flight': known.inFlight, 'task limit': upstream.inFlightMax };
}

function pictureOf(boxes: readonly PictureBox[]): ExperimentPicture {
  return {
    rows: [[{ name: 'You' }], [{ name: 'gateway' }], boxes],
    links: ['You', ...boxes.map(({ name }) => name)].map((name) => ({ from: 'gateway', to: name })),
    caption:
      `${service} keeps the accounts. The gateway has a circuit breaker for each instance: closed ` +
      'lets requests through, and open does not. In the present, "responses" counts those of the last step.',
  };
}
