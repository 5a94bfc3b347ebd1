import type { ExperimentContext, ExperimentPicture } from 'holdfast/topology';

/** The service behind the gateway that the lesson calls. */
export const service = 'authen';

/** What the gateway knows of the instances of a service. */
export interface Upstream {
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
    const known = upstream?.instances.find(({ id }) => id === name);
    const responses = lastResults.filter(({ instance }) => instance === name).length;
    return { name, facts: known && { breaker: known.breaker, 'in flight': known.inFlight, responses } };
  });
  return {
    rows: [[{ name: 'You' }], [{ name: 'gateway' }], boxes],
    links: ['You', ...boxes.map(({ name }) => name)].map((name) => ({ from: 'gateway', to: name })),
    caption:
      `${service} keeps the accounts. The gateway has a circuit breaker for each instance: closed ` +
      'lets requests through, and open does not. "Responses" counts those of the last step.',
  };
}
