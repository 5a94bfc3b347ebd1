import type { Stage } from '../../../foundation/host/acceptance/index.ts';
import { LinkTestPeer, type LinkTestPeerOptions } from './process.ts';

/** The environment of the link test suite: up to three processes on separate machines, real or simulated. */
export interface LinkFixture extends Stage {
  /** The running processes, which are closed at the end. */
  readonly processes: LinkTestPeer[];
  /** Advances time by `ms`. */
  pass(ms: number): Promise<void>;
  /** Where process number `index` runs. */
  place(index: number): Pick<LinkTestPeerOptions, 'host' | 'ip'>;
}

export type LinkFixturePeerOptions = Omit<LinkTestPeerOptions, 'host' | 'ip' | 'session'> & {
  readonly session?: string;
  /** The index of the machine that it runs on; by default its position in the list. */
  readonly at?: number;
};

type Processes = readonly [LinkTestPeer, LinkTestPeer, ...LinkTestPeer[]];

/** Starts listening processes. */
export async function startLinkTestPeers(
  stage: LinkFixture,
  ...choices: readonly LinkFixturePeerOptions[]
): Promise<Processes> {
  const made = choices.map((choice, index) => {
    const session = choice.session ?? `session-${index}`;
    const process = new LinkTestPeer({ ...stage.place(choice.at ?? index), ...choice, session });
    stage.processes.push(process);
    return process;
  });
  await stage.until(() => made.every(({ ready }) => ready), 'all listen');
  return made as unknown as Processes;
}

/** Two processes with a link between them. */
export async function startConnectedLinkTestPeers(
  stage: LinkFixture,
  left: LinkFixturePeerOptions = {},
  right: LinkFixturePeerOptions = {},
): Promise<readonly [LinkTestPeer, LinkTestPeer]> {
  const key = { clusterKey: 'the key' };
  const [a, b] = await startLinkTestPeers(stage, { ...key, ...left }, { ...key, ...right });
  a.connect(b);
  await stage.until(() => a.isUp(b) && b.isUp(a), 'the link stands');
  return [a, b];
}
