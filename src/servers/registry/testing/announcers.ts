import { parentPort, workerData } from 'node:worker_threads';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import {
  type Announcement,
  createRegistryClient,
  newIncarnation,
  type RegistryClient,
} from '../../../network/registry/index.ts';
import { churnTestServiceName, instanceAtLifecycleStep, stateAtLifecycleStep } from './steps.ts';

/** The lease is long, so that it survives a busy machine. These tests are not about lease expiry. */
const leaseMs = 30_000;

interface Member {
  readonly client: RegistryClient;
  announcement: Announcement | undefined;
}

/** The instances run in their own thread, so that busy watchers do not delay their lease renewals. */
const host = nodeHost({ faultsAllowed: false });
const { address } = workerData as { readonly address: string };
const members = new Map<number, Member>();

parentPort?.on('message', ({ number, step }: { readonly number: number; readonly step: number }) => {
  const member = members.get(number) ?? start(number, step);
  const state = stateAtLifecycleStep(step);
  if (state === 'starting') member.announcement = announce(member.client, number, step);
  else if (state === 'gone') member.announcement?.withdraw(() => {});
  else member.announcement?.setState(state);
});

/** Each instance has its own client and connection, like a real process. */
function start(number: number, step: number): Member {
  const client = createRegistryClient({
    ...{ host, registries: [address] },
    observe: ({ type }) => {
      if (type === 'registered') parentPort?.postMessage(number);
    },
  });
  const member = { client, announcement: announce(client, number, step) };
  members.set(number, member);
  return member;
}

function announce(client: RegistryClient, number: number, step: number): Announcement {
  return client.announce(
    instanceAtLifecycleStep(step, number, newIncarnation(host)),
    churnTestServiceName,
    {
      leaseMs,
    },
  );
}
