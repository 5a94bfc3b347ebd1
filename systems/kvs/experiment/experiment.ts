import { must } from 'holdfast/std';
import type {
  CheckedExperimentStep,
  Experiment,
  ExperimentAction,
  ExperimentCode,
  ExperimentContext,
  ExperimentMoment,
  ExperimentPicture,
  RunningInstance,
  StepBlocker,
  StepObservation,
} from 'holdfast/topology';
import { type ClientResult, ExperimentClient } from './client.ts';
import { clientStatesOf, drawKvs, recallKvs } from './picture.ts';
import { ReplicaNetwork, type ReplicaState } from './replicas.ts';
import { formatVector, includesWrite, positionsAhead } from './vectors.ts';

const colours = ['red', 'green', 'blue', 'amber', 'violet', 'teal', 'pink'];
const waitMaxMs = 15_000;
const requestsFile = 'src/storage/causal-store/core/requests/requests.ts';

/** Two writes may have the same colour, so the vector is named too. */
const describeHolding = (state: ReplicaState | undefined): string =>
  state === undefined ? 'no response' : `${state.value} at ${formatVector(state.vector)}`;

const lacksWriteOf = (replica: ReplicaState, { write }: ReplicaState): boolean =>
  write !== null && !includesWrite(replica.realVector, write);

/** A replica, and the value that it held during a partition. */
interface ConflictSide {
  readonly name: string;
  readonly value: string;
}

/** Two clients write one key on both sides of a partition. */
export class KvsExperiment implements Experiment {
  readonly steps: readonly CheckedExperimentStep[];
  readonly controls: Experiment['controls'];
  readonly #context: ExperimentContext;
  readonly #network: ReplicaNetwork;
  readonly #first: RunningInstance;
  readonly #last: RunningInstance;
  readonly #ada: ExperimentClient;
  readonly #ben: ExperimentClient;
  #writeCount = 0;
  #latestValue: string | undefined;
  /** Whether the latest write was one of two concurrent ones, which the replicas have merged. */
  #hasMerged = false;

  readonly code: ExperimentCode = {
    files: [
      {
        file: requestsFile,
        summary: "The method read serves a client only if the replica covers the client's vector.",
      },
      {
        file: 'src/storage/causal-store/core/data/state.ts',
        summary: "coversAll compares each entry of the client's vector with the replica's vector, applied.",
        marked: 'coversAll(ids',
      },
      {
        file: 'src/storage/causal-store/core/data/vector.ts',
        summary: 'That ends in versionVectorIncludesRecord, which compares two counters.',
        marked: 'versionVectorEntryOf(vector, origin) >= sequence',
      },
    ],
    change: {
      file: requestsFile,
      from: 'this.awaitsFirstCopy || !state.coversAll(token)',
      to: 'this.awaitsFirstCopy',
      restart: 'kvs',
      effect: 'In step 4, Ada reads a stale value: the colour that she has just overwritten.',
    },
  };

  constructor(context: ExperimentContext) {
    this.#context = context;
    this.#network = new ReplicaNetwork(context);
    const { replicas } = this.#network;
    this.#first = must(replicas[0], 'a replica');
    this.#last = must(replicas.at(-1), 'a replica');
    this.#ada = new ExperimentClient('Ada', this.#first, this.#network, context);
    this.#ben = new ExperimentClient('Ben', this.#last, this.#network, context);

    const atEach = (run: (replica: RunningInstance) => Promise<ClientResult>): ExperimentAction[] =>
      replicas.map((replica) => ({ label: replica.name, run: async () => (await run(replica)).text }));
    this.steps = this.#makeSteps();
    this.controls = {
      'Ada writes at': atEach((replica) => this.#write(this.#ada, replica)),
      'Ada reads at': atEach((replica) => this.#ada.read(replica)),
      'Ben writes at': atEach((replica) => this.#write(this.#ben, replica)),
      'Ben reads at': atEach((replica) => this.#ben.read(replica)),
      'Cut off': [
        ...replicas.map((replica) => ({ label: replica.name, run: () => this.#network.cutOff(replica) })),
        { label: 'None', run: () => this.#network.reconnect() },
      ],
    };
  }

  observe(): Promise<ExperimentPicture> {
    return drawKvs(this.#network, [this.#ada, this.#ben]);
  }

  recall(moment: ExperimentMoment): ExperimentPicture {
    return recallKvs(this.#network, [this.#ada, this.#ben], moment);
  }

  clientStates(): Record<string, unknown> {
    return clientStatesOf([this.#ada, this.#ben]);
  }

  #makeSteps(): CheckedExperimentStep[] {
    const first = this.#first.name;
    const last = this.#last.name;
    return [
      {
        label: 'Write a colour',
        expectation: `Ada writes at ${first}, which passes the value on. The first counter grows by one.`,
        keyRow: 'passes 1 write on',
        run: () => this.#writeOnce(),
      },
      {
        label: `Cut ${last} off`,
        expectation: 'It can no longer reach the other replicas, but clients can still reach it.',
        keyRow: `${last} is cut off`,
        findBlocker: () => this.#requireSharedValue(),
        run: () => this.#cutOff(),
      },
      {
        label: 'Let Ada overwrite the colour',
        expectation: `She writes at ${first} again. The write succeeds, but ${last} keeps the old colour.`,
        keyRow: 'passes 1 write on',
        findBlocker: () => this.#requireCutOff(),
        run: () => this.#writeOnOneSide(this.#ada, this.#first, this.#last),
      },
      {
        label: `Let both read at ${last}`,
        expectation:
          'Ben gets the old colour, because he has seen nothing newer. Ada gets 503: her vector counts a ' +
          `write that ${last} lacks.`,
        keyRow: 'to Ada',
        findBlocker: async () => (await this.#requireMissedWrite()) ?? this.#requireOldColour(),
        run: () => this.#readAtLast(),
      },
      {
        label: `Let Ben write at ${last}`,
        expectation: 'That succeeds too. Each side now has a write that the other lacks.',
        keyRow: 'takes a write',
        findBlocker: () => this.#requireMissedWrite(),
        run: () => this.#writeOnOneSide(this.#ben, this.#last, this.#first),
      },
      {
        label: 'Reconnect',
        expectation:
          'The replicas exchange what they missed. The two writes are concurrent, so no vector can order ' +
          'them. All keep the one with the later timestamp, and the other one is lost.',
        keyRow: 'concurrent',
        findBlocker: () => this.#requireConcurrentWrites(),
        run: () => this.#reconnect(),
      },
      {
        label: `Let Ada read at ${last} again`,
        expectation: `${last} now has everything that Ada has seen, so she gets the later value.`,
        keyRow: 'responds 200',
        findBlocker: async () =>
          this.#hasMerged ? undefined : { text: 'No concurrent writes have been merged.', pressFirst: 6 },
        run: async () => {
          const { text, status, value } = await this.#ada.read(this.#last);
          return { text, isAsExpected: status === 200 && value === this.#latestValue };
        },
      },
    ];
  }

  async #write(client: ExperimentClient, replica: RunningInstance): Promise<ClientResult> {
    const colour = must(colours[this.#writeCount % colours.length], 'a colour');
    this.#writeCount += 1;

    const result = await client.write(replica, colour);
    if (result.status >= 300) return result;

    this.#latestValue = colour;
    this.#hasMerged = false;
    return result;
  }

  async #writeOnce(): Promise<StepObservation> {
    const { text, status } = await this.#write(this.#ada, this.#first);
    if (status >= 300) return { text, isAsExpected: false };

    const agreement = await this.#agreement(3_000);
    return { ...agreement, text: `${text} ${agreement.text}` };
  }

  async #cutOff(): Promise<StepObservation> {
    const { name } = this.#last;
    await this.#network.cutOff(this.#last);
    await this.#context.waitFor(`${name} to be alone`, () => this.#network.isAlone(this.#last), waitMaxMs);
    return { text: `${name} responds, and its view has no other replica.`, isAsExpected: true };
  }

  async #writeOnOneSide(
    client: ExperimentClient,
    replica: RunningInstance,
    otherSide: RunningInstance,
  ): Promise<StepObservation> {
    const { text, status } = await this.#write(client, replica);
    const other = await this.#network.stateOf(otherSide);
    if (other === undefined)
      return { text: `${text} ${otherSide.name} does not respond.`, isAsExpected: false };

    const lacksWrite = positionsAhead(client.vector, other.vector).length > 0;
    return {
      text: `${text} ${otherSide.name} holds ${other.value}.`,
      isAsExpected: status < 300 && lacksWrite,
    };
  }

  async #readAtLast(): Promise<StepObservation> {
    const ben = await this.#ben.read(this.#last);
    const ada = await this.#ada.read(this.#last);

    const isStale = ada.status === 200 && ada.value !== this.#ada.written;
    const remark = isStale ? ` That is stale: it lacks her own write of "${this.#ada.written}".` : '';
    return {
      text: `${ben.text} ${ada.text}${remark}`,
      isAsExpected: ben.status === 200 && ada.status === 503,
    };
  }

  async #reconnect(): Promise<StepObservation> {
    const [left, right] = await Promise.all(
      [this.#first, this.#last].map((each) => this.#network.stateOf(each)),
    );
    await this.#network.reconnect();
    const agreement = await this.#agreement();
    this.#hasMerged = agreement.isAsExpected;
    if (!this.#hasMerged || left === undefined || right === undefined) return agreement;
    if (!lacksWriteOf(left, right) || !lacksWriteOf(right, left)) return agreement;

    const sides = [
      { name: this.#first.name, value: left.value },
      { name: this.#last.name, value: right.value },
    ];
    const winner = sides.find(({ value }) => value === JSON.stringify(this.#latestValue));
    const loser = sides.find((side) => side !== winner);
    if (winner === undefined || loser === undefined) return agreement;

    return { ...agreement, text: `${agreement.text} ${this.#explainConflict(winner, loser)}` };
  }

  /** A replica only compares timestamps, and a write that loses changes nothing, so it notes no conflict. */
  #explainConflict(winner: ConflictSide, loser: ConflictSide): string {
    const { note } = this.#context;
    note(
      loser.name,
      `has replaced ${loser.value} with ${winner.value}. The two writes were concurrent: neither replica ` +
        'had the other one. So the later timestamp wins',
    );
    note(
      winner.name,
      `has received ${loser.value} too, and discarded it, because its timestamp is earlier. That write is ` +
        'lost, although its client was told that it succeeded',
    );
    return `The concurrent write of ${loser.value} is lost.`;
  }

  async #requireSharedValue(): Promise<StepBlocker | undefined> {
    const [stranger] = await this.#network.strangersInViewOf(this.#last);
    if (stranger !== undefined) {
      const remedy = `Stop it, and run: npx holdfast kvs view remove ${stranger}`;
      return {
        text: `The replica at ${stranger} was added by hand, so this page cannot cut it. ${remedy}`,
      };
    }

    if (this.#latestValue !== undefined) return undefined;
    return { text: 'This page has written nothing yet.', pressFirst: 1 };
  }

  async #requireCutOff(): Promise<StepBlocker | undefined> {
    const isCutOff = this.#network.hasCuts && (await this.#network.isAlone(this.#last));
    if (!isCutOff) return { text: `${this.#last.name} is not cut off.`, pressFirst: 2 };
    return this.#requireSharedValue();
  }

  async #requireMissedWrite(): Promise<StepBlocker | undefined> {
    const { name } = this.#last;
    const state = await this.#network.stateOf(this.#last);
    if (state === undefined) return { text: `${name} does not respond.` };

    if (positionsAhead(this.#ada.vector, state.vector).length > 0) return undefined;
    return { text: `${name} lacks no write that Ada has seen.`, pressFirst: 3 };
  }

  async #requireOldColour(): Promise<StepBlocker | undefined> {
    const hasOwnWrite = (await this.#requireConcurrentWrites()) === undefined;
    if (!hasOwnWrite) return undefined;
    return { text: `${this.#last.name} no longer holds the old colour.`, pressFirst: 6 };
  }

  async #requireConcurrentWrites(): Promise<StepBlocker | undefined> {
    const left = await this.#network.stateOf(this.#first);
    const right = await this.#network.stateOf(this.#last);
    if (left === undefined) return { text: `${this.#first.name} does not respond.` };
    if (right === undefined) return { text: `${this.#last.name} does not respond.` };

    const isLeftAhead = positionsAhead(left.vector, right.vector).length > 0;
    const isRightAhead = positionsAhead(right.vector, left.vector).length > 0;
    if (isLeftAhead && isRightAhead) return undefined;
    return { text: 'No two writes are concurrent.', pressFirst: 5 };
  }

  /** Waits for all replicas to hold the latest write of this page, and says what each holds otherwise. */
  async #agreement(withinMs = waitMaxMs): Promise<StepObservation> {
    const { replicas } = this.#network;
    const latest = JSON.stringify(this.#latestValue);
    let states: (ReplicaState | undefined)[] = [];
    const agree = async (): Promise<boolean> => {
      states = await this.#network.states();
      const vectors = new Set(states.map((state) => String(state?.vector)));
      return states.every((state) => state?.value === latest) && vectors.size === 1;
    };

    const hasAgreed = await this.#context
      .waitFor('the replicas to agree', agree, withinMs)
      .catch(() => false);
    if (hasAgreed) return { text: `All ${replicas.length} replicas hold ${latest}.`, isAsExpected: true };
    const held = replicas.map(({ name }, index) => `${name}: ${describeHolding(states[index])}`);
    return { text: `The replicas have not agreed on ${latest} (${held.join(', ')}).`, isAsExpected: false };
  }
}
