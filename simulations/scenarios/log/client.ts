import type { Member, ReplicatedLog } from 'holdfast/replicated-log';
import type { Simulation } from 'holdfast/simulator';
import { memberOf } from './group-replica.ts';
import type { ReplicatedListHistory } from './history.ts';
import { decodeListPosition } from './machine.ts';
import type { RaftScenarioParameters } from './plan.ts';
import type { SimulatedRaftReplica } from './replica.ts';

/** A client abandons an operation after this long. Its outcome is then unknown. */
const patienceMs = 20_000;
/** A request without a response is repeated after this long, perhaps to another replica. */
const repeatMs = 1_000;

/** An append whose result was dropped has taken effect, at a position that its client never learns. */
type Output = number | 'dropped';

export interface ReplicatedListClientOptions {
  readonly simulation: Simulation;
  readonly plan: RaftScenarioParameters;
  readonly replicas: readonly SimulatedRaftReplica[];
  readonly history: ReplicatedListHistory;
}

/** Appends texts to the list or reads its length, one operation at a time, at the presumed leader. */
export class ReplicatedListClient {
  readonly #name: string;
  readonly #options: ReplicatedListClientOptions;
  #at: SimulatedRaftReplica;
  #count = 0;
  #isOver = false;
  #giveUp = (): void => {};

  constructor(name: string, options: ReplicatedListClientOptions) {
    this.#name = name;
    this.#options = options;
    this.#at = this.#draw();
    this.#later();
  }

  /** Stops starting operations. */
  stop(): void {
    this.#isOver = true;
  }

  giveUp(): void {
    this.#giveUp();
  }

  #draw(): SimulatedRaftReplica {
    const { replicas, simulation } = this.#options;
    const inService = replicas.filter(({ isInService }) => isInService);
    return inService[simulation.prng.below(inService.length)] as SimulatedRaftReplica;
  }

  #later(): void {
    const { simulation, plan } = this.#options;
    simulation.after(simulation.prng.fraction() * 2 * plan.thinkMs, () => this.#act());
  }

  #act(): void {
    if (this.#isOver) return;
    const { simulation, plan, history } = this.#options;
    const input = simulation.prng.chance(plan.readChance) ? undefined : `${this.#name}.${++this.#count}`;
    const callMs = simulation.nowMs;
    let isSettled = false;
    const settle = (output: number | undefined): void => {
      if (isSettled) return;
      isSettled = true;
      const answer = output === undefined ? undefined : { output, returnMs: simulation.nowMs };
      // A read without a response proves nothing.
      if (input !== undefined || answer !== undefined)
        history.record({ client: this.#name, callMs, input, answer });
      simulation.note(this.#name, input === undefined ? 'look' : `add ${input}`, `${output}`);
      this.#later();
    };
    this.#giveUp = () => settle(undefined);
    const attempt = (): void => {
      if (isSettled) return;
      if (simulation.nowMs - callMs > patienceMs) {
        settle(undefined);
        return;
      }
      const again = simulation.after(repeatMs, () => {
        this.#at = this.#draw();
        attempt();
      });
      const retry = (): void => {
        again.cancel();
        simulation.after(5 + 50 * simulation.prng.fraction(), attempt);
      };
      // Simulate the network delay of the round trip.
      simulation.after(simulation.prng.fraction() * 2, () => {
        const { answering } = this.#at;
        if (answering === undefined || isSettled) return;
        this.#ask(answering, input, (output) => {
          if (output === undefined) retry();
          else if (output === 'dropped') settle(undefined);
          else simulation.after(simulation.prng.fraction() * 2, () => settle(output));
        });
      });
    };
    attempt();
  }

  #ask(log: ReplicatedLog, input: string | undefined, done: (output: Output | undefined) => void): void {
    const { simulation, plan, replicas } = this.#options;
    const at = this.#at;
    const lost = (leader: Member | undefined): void => {
      if (!simulation.prng.chance(plan.stayChance)) {
        this.#at =
          replicas.find((replica) => memberOf(replica).address === leader?.address) ?? this.#draw();
      }
      done(undefined);
    };
    if (input === undefined) {
      log.read((answer) => (answer === 'ready' ? done(at.texts.length) : lost(undefined)));
      return;
    }
    // Until the log's version is raised, the byte limit evicts keys.
    if (plan.story === 'large-results' && log.replica.applied.version === 1) {
      lost(undefined);
      return;
    }
    const answered = (answer: Parameters<Parameters<ReplicatedLog['propose']>[1]>[0]): void => {
      if (answer.kind === 'applied') done(decodeListPosition(answer.result));
      else if (answer.kind === 'result-dropped') done('dropped');
      else lost(answer.kind === 'not-leader' ? answer.leader : undefined);
    };
    log.propose(Buffer.from(input), answered, input);
  }
}
