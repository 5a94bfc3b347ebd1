import type { ExperimentMoment, ExperimentPicture, PictureBox } from 'holdfast/topology';
import type { NotedStoreState } from '../replica/version-route.ts';
import type { ExperimentClient } from './client.ts';
import type { ReplicaNetwork, ReplicaState } from './replicas.ts';
import { formatRealVector, positionsAhead, type RealVector } from './vectors.ts';

interface ClientState {
  readonly name: string;
  /** The replica that it used last. */
  readonly replica: string;
  readonly response: string;
  readonly vector: readonly number[];
  readonly realVector: RealVector;
}

const stateOfClient = (client: ExperimentClient): ClientState => ({
  name: client.name,
  replica: client.replica.name,
  response: client.lastResponse,
  vector: client.vector,
  realVector: client.realVector,
});

export function clientStatesOf(clients: readonly ExperimentClient[]): Record<string, ClientState> {
  return Object.fromEntries(clients.map((client) => [client.name, stateOfClient(client)]));
}

export async function drawKvs(
  network: ReplicaNetwork,
  clients: readonly ExperimentClient[],
): Promise<ExperimentPicture> {
  return pictureOf(network, await network.states(), clients.map(stateOfClient));
}

export function recallKvs(
  network: ReplicaNetwork,
  clients: readonly ExperimentClient[],
  { stateOf }: ExperimentMoment,
): ExperimentPicture {
  const { replicas, writes } = network;
  const states = replicas.map(({ name }): ReplicaState | undefined => {
    const noted = stateOf<NotedStoreState>(name, 'store');
    if (noted === undefined) return undefined;

    const value = noted.write === null ? 'nothing' : (writes.valueSetBy(noted.write) ?? 'unknown');
    return { value, write: noted.write, vector: writes.countsIn(noted.vector), realVector: noted.vector };
  });
  const clientStates = clients.flatMap(({ name }) => stateOf<ClientState>(name, 'client') ?? []);
  return pictureOf(network, states, clientStates);
}

/** `states` has the state of each replica, if that is known. */
function pictureOf(
  network: ReplicaNetwork,
  states: readonly (ReplicaState | undefined)[],
  clients: readonly ClientState[],
): ExperimentPicture {
  const names = network.replicas.map(({ name }) => name);
  const aheadOfItsReplica = ({ vector, replica }: ClientState): number[] =>
    positionsAhead(vector, states[names.indexOf(replica)]?.vector ?? vector);

  const clientBoxes = clients.map(
    (client): PictureBox => ({
      name: client.name,
      facts: { response: client.response, vector: client.vector.map(String) },
      marks: { vector: aheadOfItsReplica(client) },
    }),
  );
  const replicaBoxes = names.map((name, index): PictureBox => {
    const state = states[index];
    return {
      name,
      facts: { value: state?.value ?? 'unknown', vector: state?.vector.map(String) ?? 'unknown' },
      marks: { vector: clients.filter(({ replica }) => replica === name).flatMap(aheadOfItsReplica) },
    };
  });

  const realVectors = states.map((state) => (state ? formatRealVector(state.realVector) : 'unknown'));
  return {
    rows: [clientBoxes, replicaBoxes],
    links: [...clients.map(({ name, replica }) => ({ from: name, to: replica })), ...network.links],
    caption:
      `A vector has a counter for each of ${names.join(', ')}. It counts the known writes that this ` +
      'page made there. A replica refuses a client that knows more than it does. That counter is red.',
    details: {
      'The real vectors': [
        'They have a counter for each start of a replica, which counts its bookkeeping records too.',
        ...names.map((name, index) => `${name}: ${realVectors[index]}`),
        ...clients.map(({ name, realVector }) => `${name}'s token: ${formatRealVector(realVector)}`),
      ],
    },
  };
}
