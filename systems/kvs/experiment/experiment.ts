import { must } from 'holdfast/std';
import type {
  Experiment,
  ExperimentAction,
  ExperimentContext,
  ExperimentPicture,
  ExperimentStep,
  RunningInstance,
} from 'holdfast/topology';
import { ExperimentClient } from './client.ts';
import { ReplicaNetwork } from './replicas.ts';

const colours = ['red', 'green', 'blue', 'amber', 'violet', 'teal', 'pink'];

/** Two clients write one key on both sides of a partition. */
export class KvsExperiment implements Experiment {
  readonly steps: readonly ExperimentStep[];
  readonly controls: Experiment['controls'];
  readonly #network: ReplicaNetwork;
  readonly #ada: ExperimentClient;
  readonly #ben: ExperimentClient;
  #writeCount = 0;

  constructor(context: ExperimentContext) {
    this.#network = new ReplicaNetwork(context);
    const { replicas } = this.#network;
    const first = must(replicas[0], 'a replica');
    const last = must(replicas.at(-1), 'a replica');
    this.#ada = new ExperimentClient('Ada', first, context);
    this.#ben = new ExperimentClient('Ben', last, context);

    const atEach = (run: (replica: RunningInstance) => Promise<string>): ExperimentAction[] =>
      replicas.map((replica) => ({ label: replica.name, run: () => run(replica) }));
    this.steps = this.#stepsBetween(first, last);
    this.controls = {
      'Ada writes at': atEach((replica) => this.#write(this.#ada, replica)),
      'Ada reads at': atEach((replica) => this.#ada.read(replica)),
      'Ben writes at': atEach((replica) => this.#write(this.#ben, replica)),
      'Ben reads at': atEach((replica) => this.#ben.read(replica)),
      'Cut off': atEach((replica) => this.#network.cutOff(replica)),
    };
  }

  async observe(): Promise<ExperimentPicture> {
    const boxes = await Promise.all(this.#network.replicas.map((each) => this.#network.boxOf(each)));
    return {
      rows: [[this.#ada.box], boxes.slice(0, -1), boxes.slice(-1), [this.#ben.box]],
      links: [this.#ada.link, this.#ben.link, ...this.#network.links()],
      caption:
        'Ada and Ben are clients. A vector counts the records that a replica has from each of the three: ' +
        'their writes and their bookkeeping. Replicas with equal vectors hold equal data.',
    };
  }

  #stepsBetween(first: RunningInstance, last: RunningInstance): ExperimentStep[] {
    return [
      {
        label: 'Write a colour',
        expectation: `Ada writes at ${first.name}, which passes the value on to the other replicas.`,
        run: () => this.#write(this.#ada, first),
      },
      {
        label: `Cut ${last.name} off`,
        expectation: 'It can no longer reach the other replicas, but clients can still reach it.',
        run: () => this.#network.cutOff(last),
      },
      {
        label: 'Write on both sides',
        expectation: 'Both writes succeed. The two sides now have different values and vectors.',
        run: async () => {
          this.#network.requireCutOff(last);
          return `${await this.#write(this.#ada, first)} ${await this.#write(this.#ben, last)}`;
        },
      },
      {
        label: `Let both read at ${last.name}`,
        expectation:
          "Ben gets his value. Ada gets 503: her request's causal metadata says that she has seen a write " +
          `which ${last.name} lacks.`,
        run: async () => {
          this.#network.requireCutOff(last);
          return `${await this.#ben.read(last)} ${await this.#ada.read(last)}`;
        },
      },
      {
        label: 'Reconnect',
        expectation:
          'Within ten seconds the replicas exchange what they missed, and all keep the later write.',
        run: () => this.#network.reconnect(),
      },
    ];
  }

  #write(client: ExperimentClient, replica: RunningInstance): Promise<string> {
    const colour = must(colours[this.#writeCount % colours.length], 'a colour');
    this.#writeCount += 1;
    return client.write(replica, colour);
  }
}
