import { openCausalStore } from 'holdfast/causal-store';
import { loadMutant, type SourceMutant } from '../../load-mutant.ts';

/** The scenario's checks, each identified by its failure message. */
export const causalCheckFailureTexts = {
  'unique dots': ', and was ',
  'gapless streams': ' behind ',
  'causal closure': ', which it needs',
  'equal vectors, equal states': 'hold different things',
  'forgotten deletes stay': ', again as of ',
  'later deletes win': ' outlives a later delete ',
  'monotone tokens': 'covers the token',
  durability: ' is lost: ',
  'removals stay': ' is undone',
  'copies stay apart': 'a write of a copy has reached',
  availability: ' must respond ',
  convergence: 'Not converged',
} as const;

/**
 * A bug planted in the source of the causal store, and the check that has to find it.
 *
 * Runs of this size do not trigger the following bugs, so tests beside the source cover them:
 * - stability after one round of claims instead of two (`claims.test.ts`);
 * - collecting a tombstone without every member's claim, which a merge mostly repairs (`cut.test.ts`);
 * - a start that does not claim the incarnation that ended (`joins.test.ts`);
 * - leaving out of a snapshot what was sent to the peer, and dropped there (`replica.test.ts`);
 * - missing a change during a scan (`scan.test.ts`), since tables here are read in one turn.
 *
 * Accepting a response to an earlier request and skipping the delay after a partition do not affect safety
 * (`store.test.ts`).
 */
export interface CausalStoreMutant extends SourceMutant {
  readonly foundBy: keyof typeof causalCheckFailureTexts;
}

const causalStore = {
  folder: 'storage/causal-store',
  entry: 'driver/open.ts',
} as const;

/**
 * Returns a function that loads the store once, with the mutant if there is one. A scenario first calls it
 * outside the run, so that a load failure is not mistaken for a detected bug.
 */
export function causalStoreLoader(mutant: CausalStoreMutant | undefined): () => typeof openCausalStore {
  let open: typeof openCausalStore | undefined;
  return () => {
    open ??= mutant === undefined ? openCausalStore : loadMutatedCausalStore(mutant);
    return open;
  };
}

function loadMutatedCausalStore(mutant: CausalStoreMutant): typeof openCausalStore {
  return (loadMutant(causalStore, mutant) as { openCausalStore: typeof openCausalStore }).openCausalStore;
}

export const causalStoreMutants: readonly CausalStoreMutant[] = [
  {
    name: 'dot-reused',
    bug: 'a replica goes on as the same incarnation after a start',
    foundBy: 'unique dots',
    file: 'core/membership/own-identity.ts',
    from: '+ 1, origin: newId(),',
    to: '+ 1, origin: was?.origin ?? newId(),',
  },
  {
    name: 'value-beats-tombstone',
    bug: 'in a merge, a value beats a later tombstone',
    foundBy: 'later deletes win',
    file: 'core/snapshots/merge.ts',
    from: 'return isLater(one, other) ? one : other;',
    to: `if (one.value === undefined && other.value !== undefined) return other;
  if (other.value === undefined && one.value !== undefined) return one;
  return isLater(one, other) ? one : other;`,
  },
  {
    name: 'token-entry-dropped',
    bug: 'an entry of a token is dropped when another origin has claimed less than it',
    foundBy: 'monotone tokens',
    file: 'core/requests/tokens.ts',
    from: 'if (claims.covered(seen.origin, seen.sequence, id.origin) >= id.sequence) continue;',
    to: 'if (claims.covered(seen.origin, seen.sequence, id.origin) > 0) continue;',
  },
  {
    name: 'dependencies-ignored',
    bug: 'records are applied before what they depend on',
    foundBy: 'causal closure',
    file: 'core/durable/delivery.ts',
    from: 'if (record.sequence > next || !this.acceptsAll(record.dependencies)) return this.#hold(encoded);',
    to: 'if (record.sequence > next) return this.#hold(encoded);',
  },
  {
    name: 'acknowledged-first',
    bug: 'writes are acknowledged before they are durable',
    foundBy: 'durability',
    file: 'core/requests/writes.ts',
    from: 'if (copies > 1) recordSender.sendAhead(sequence);',
    to: `if (copies > 1) recordSender.sendAhead(sequence);
    this.#take(sequence);
    effects.respond(request.id, { kind: 'created', token: [{ origin, sequence }], isReplicated: false });`,
  },
  {
    name: 'durable-too-early',
    bug: 'what the journal was given counts as durable',
    foundBy: 'durability',
    file: 'driver/store.ts',
    from: 'journal,\n      onDurable: (appends) => {',
    to: `journal: journal && {
        get refusing() { return journal.refusing; },
        append: (bytes, durable) => {
          if (!journal.append(bytes, () => {})) return false;
          durable();
          return true;
        },
      } as Journal,
      onDurable: (appends) => {`,
  },
  {
    name: 'stamp-alone',
    bug: 'of two writes with one stamp the one that came first stays',
    foundBy: 'equal vectors, equal states',
    file: 'core/data/record.ts',
    from: 'if (one.origin !== two.origin) return one.origin < two.origin ? -1 : 1;',
    to: 'if (one.origin !== two.origin) return 0;',
  },
  {
    name: 'applied-twice',
    bug: 'a record that comes again is applied again',
    foundBy: 'gapless streams',
    file: 'core/durable/delivery.ts',
    from: "if (record.sequence < next) return 'known';",
    to: `if (record.sequence < next) {
      this.#undurable.push(encoded);
      accepted(encoded);
      return 'known';
    }`,
  },
  {
    name: 'deleted-kept-at-merge',
    bug: 'a merge keeps a value that the peer has deleted',
    foundBy: 'forgotten deletes stay',
    file: 'core/snapshots/merge.ts',
    from: 'unlessSeenBy(theirs, own)',
    to: 'own',
  },
  {
    name: 'groups-stay-apart',
    bug: 'a replica that has a peer never asks another to admit it',
    foundBy: 'convergence',
    file: 'core/membership/joining.ts',
    from: 'peer.connection.isUp && isWelcome',
    to: '!this.#parts.peers.hasOpen && peer.connection.isUp && isWelcome',
  },
  {
    name: 'removal-undone',
    bug: 'a removed process is admitted again',
    foundBy: 'removals stay',
    file: 'core/membership/verdict.ts',
    from: "return 'fenced';",
    to: "return 'rejoin';",
  },
  {
    name: 'other-node-believed',
    bug: 'a new disk is taken from as if it were the old one',
    foundBy: 'convergence',
    file: 'core/membership/verdict.ts',
    from: 'hasMemberNeverStarted(member) || member.binding.node === greeting.node',
    to: 'true',
  },
  {
    name: 'old-write-dropped',
    bug: 'a merge drops the writes that are older than a collected delete of any key',
    foundBy: 'durability',
    file: 'core/snapshots/merge.ts',
    from: 'function unlessSeenBy({ state }: MergeSide, write: Write | undefined): Write | undefined {',
    to: `function unlessSeenBy({ state, horizon }: MergeSide, write: Write | undefined): Write | undefined {
  if (write !== undefined && versionOf(write).stamp <= horizon) return undefined;`,
  },
  {
    name: 'silent-when-cut-off',
    bug: 'a replica that reaches no other takes no writes',
    foundBy: 'availability',
    file: 'core/requests/requests.ts',
    from: "if (request.kind !== 'get' && !this.#parts.ledger.takesRecords) return false;",
    to: `const mayWrite = this.#parts.ledger.takesRecords && this.#parts.peers.hasOpen;
    if (request.kind !== 'get' && !mayWrite) return false;`,
    besides: [
      { file: 'core/parts.ts', from: 'new Requests({ ledger,', to: 'new Requests({ peers, ledger,' },
    ],
  },
  {
    name: 'never-confirmed',
    bug: 'what a peer has made durable is not said',
    foundBy: 'availability',
    file: 'core/on-durable.ts',
    from: 'parts.recordReceiver.sendOwedAcks();',
    to: '',
  },
];

export const causalRestartMutants: readonly CausalStoreMutant[] = [
  {
    name: 'first-peer-decides',
    bug: 'only the first peer that a restarted replica meets can report an earlier removal',
    foundBy: 'convergence',
    file: 'core/membership/own-removal.ts',
    from: 'isReporterInformed = this.#informed.has(reporter.address);',
    to: 'isReporterInformed = this.#informed.size > 0;',
  },
];

export const causalCopyMutants: readonly CausalStoreMutant[] = [
  {
    name: 'copy-dials-members',
    bug: 'a copy dials the members on its disk, although its view names none of them',
    foundBy: 'copies stay apart',
    file: 'core/membership/departures.ts',
    from: 'hasMoved && !namesMember',
    to: 'false',
  },
];

export const causalMergeMutants: readonly CausalStoreMutant[] = [
  {
    name: 'unmarked-merge',
    bug: 'a write outlives a collected delete at one replica, and the others are not told',
    foundBy: 'equal vectors, equal states',
    file: 'core/snapshots/merge.ts',
    from: 'if (needsMark) {',
    to: 'if (false) {',
  },
];
