import { must } from '../../../foundation/std/index.ts';
import type { LogEntry, LogPosition } from '../core/raft/entry.ts';
import type { RaftMessage } from '../messages.ts';
import {
  decodeMessageInFlight,
  type ManuallySteppedRaftNetwork,
  type MessageInFlight,
} from './core-network.ts';
import { formatRaftEntryShorthand } from './entries.ts';

/** Records the messages that replicas exchange as readable text. */
export class RaftWalkthrough {
  readonly network: ManuallySteppedRaftNetwork;
  readonly #lines: string[];
  /** Number of responses printed so far. */
  #printed = 0;

  /** `lines` is the text of earlier runs, which this one continues. */
  constructor(
    network: ManuallySteppedRaftNetwork,
    title: string,
    lines = [title, '='.repeat(title.length)],
  ) {
    this.network = network;
    this.#lines = lines;
  }

  /** Continues the annotated run with other replicas. */
  next(network: ManuallySteppedRaftNetwork): RaftWalkthrough {
    return new RaftWalkthrough(network, '', this.#lines);
  }

  get text(): string {
    return `${this.#lines.join('\n')}\n`;
  }

  /** Adds a commentary on what follows. */
  say(...lines: readonly string[]): void {
    this.#lines.push('', ...lines.map((line) => `# ${line}`.trimEnd()));
  }

  tell(line: string): void {
    this.#lines.push(`  ${line}`);
  }

  /** Prints the logs of the given replicas, or of all running ones. */
  logs(...addresses: readonly string[]): void {
    for (const address of addresses.length > 0 ? addresses : this.network.addresses) {
      if (!this.network.isUp(address)) {
        this.tell(`    ${address.padEnd(this.#width)}  is down`);
        continue;
      }
      const { state, applied } = this.network.replica(address);
      const words = state.log.tail(0).map(formatRaftEntryShorthand);
      words.splice(applied.index, 0, '|');
      this.tell(`    ${address.padEnd(this.#width)}  ${words.join(' ')}`);
    }
  }

  /** Prints the role and term of every running replica. */
  terms(): void {
    for (const address of this.network.addresses.filter((each) => this.network.isUp(each))) {
      const { role, state, leader } = this.network.replica(address);
      const whom = role === 'follower' ? ` of ${leader?.address ?? 'nobody'}` : '';
      this.tell(`    ${address.padEnd(this.#width)}  is ${role}${whom} in term ${state.term}`);
    }
  }

  /** Prints a replica's current membership. */
  seats(address: string): void {
    const { seats } = this.network.replica(address).state.membership;
    const shown = seats.map(({ address: its, isVoter }) => `${its}${isVoter ? '' : ' (learner)'}`);
    this.tell(`    ${address.padEnd(this.#width)}  has the members ${shown.join(', ')}`);
  }

  /** Makes this replica lose its leader and time out first. */
  elect(address: string, isToldInFull = false): void {
    this.network.elect(address, isToldInFull ? (parcel) => this.tell(this.#lineOf(parcel)) : undefined);
    const { role, state } = this.network.replica(address);
    const outcome = role === 'leader' ? `leads in term ${state.term}` : 'is not elected';
    this.tell(`${address} stands, and ${outcome}`);
  }

  /** Delivers messages between these two replicas only, until there are none left or `isEnough` holds. */
  talk(one: string, two: string, isEnough: () => boolean = () => false): void {
    for (let turn = 0; turn < 100; turn++) {
      if (isEnough()) return;
      for (const address of [one, two]) this.network.sync(address);
      const [parcel, ...rest] = [...this.network.take(one, two), ...this.network.take(two, one)];
      if (parcel === undefined) return;
      this.network.parcels.unshift(...rest);
      this.deliver(parcel);
    }
    throw new Error(`${one} and ${two} do not come to an end.`);
  }

  /** Delivers and prints all messages. A message that is repeated before its response is printed once. */
  play(): void {
    const told = new Set<string>();
    this.network.settle((parcel) => {
      const line = this.#lineOf(parcel);
      if (!told.has(line)) this.tell(line);
      told.add(line);
    });
    this.answers();
  }

  /** Delivers all messages, and prints only the responses to clients. */
  settle(): void {
    this.network.settle();
    this.answers();
  }

  pass(ms: number): void {
    this.network.pass(ms);
    this.answers();
  }

  deliver(parcel: MessageInFlight): void {
    const message = decodeMessageInFlight(parcel);
    const isMarkAnnouncement = message?.kind === 'heard' && message.term === 0;
    if (!isMarkAnnouncement) this.tell(this.#lineOf(parcel));
    this.network.deliver(parcel);
  }

  get #width(): number {
    return Math.max(...this.network.addresses.map(({ length }) => length));
  }

  /** Prints the responses that clients have received since the last call. */
  answers(): void {
    const answers = [...this.network.answers];
    for (const [requester, answer] of answers.slice(this.#printed)) {
      this.tell(`client: ${requester}: ${shownAnswer(answer)}`);
    }
    this.#printed = answers.length;
  }

  #lineOf(parcel: MessageInFlight): string {
    return `${parcel.from.padStart(this.#width)} -> ${parcel.to.padEnd(this.#width)}  ${shown(parcel)}`;
  }
}

type Answers = ManuallySteppedRaftNetwork['answers'] extends Map<unknown, infer Answer> ? Answer : never;

function shownAnswer(answer: Answers): string {
  if (typeof answer === 'string') return answer;
  if (answer.kind === 'applied') return `done, at ${answer.index}: place ${Buffer.from(answer.result)}`;
  return answer.kind;
}

function shown(parcel: MessageInFlight): string {
  if (parcel.type === 'snapshot') return `snapshot of all up to ${parcel.received.head.base.index}`;
  return tellers(must(decodeMessageInFlight(parcel), 'a message'));
}

function tellers(message: RaftMessage): string {
  switch (message.kind) {
    case 'request-vote': {
      const asks = message.isPreVote ? 'would you vote for me' : 'vote for me';
      return `${asks} in term ${message.term}? My last entry is ${place(message.last)}`;
    }
    case 'vote': {
      const would = message.isPreVote ? 'I would' : 'my vote';
      return message.isGranted ? `${would}, in term ${message.term}` : `no; I am in term ${message.term}`;
    }
    case 'append':
      return `behind ${place(message.previous)} comes ${shownEntries(message.entries)}`;
    case 'appended':
      return `I have all up to ${message.match}`;
    case 'rejected':
      return `I do not have that; we may agree up to ${place(message.hint)}`;
    case 'heartbeat':
      return `heartbeat ${message.round}: all up to ${message.commit} is committed`;
    case 'heard':
      return `heard ${message.round}, in term ${message.term}`;
    case 'timeout-now':
      return 'stand at once';
    case 'recall':
      return 'what do you know of my promises?';
    case 'recalled': {
      const { mark, term, last, isBlank } = message;
      return isBlank
        ? 'nothing'
        : `I know of ${mark}; I am in term ${term}, my last entry is ${place(last)}`;
    }
  }
}

function shownEntries(entries: readonly LogEntry[]): string {
  return entries.length === 0 ? 'nothing' : entries.map(formatRaftEntryShorthand).join(' ');
}

/** Formats a position as its term and index. */
function place({ term, index }: LogPosition): string {
  return `${term}/${index}`;
}
