import type { SimulatedRaftReplica } from './replica.ts';

/**
 * Checks Raft's guarantees (figure 3) while replicas run. Every applied entry is recorded by index. It is
 * committed, so all other replicas must apply the same one, and every new leader must have it.
 */
export class RaftInvariantChecks {
  readonly #leaders = new Map<number, number>();
  readonly #committed: { readonly term: number; readonly text: string }[] = [];
  #latestTerm = 0;
  /** Whether a leader was elected, or an entry of an earlier term committed, since the last check. */
  #isLeaderCheckDue = false;
  problem: string | undefined;

  /** Checks State Machine Safety. */
  applied(id: number, index: number, term: number, command: Uint8Array | undefined): void {
    const text = command === undefined ? '' : Buffer.from(command).toString();
    const known = this.#committed[index];
    if (known === undefined && term < this.#latestTerm) this.#isLeaderCheckDue = true;
    if (known === undefined) this.#committed[index] = { term, text };
    else if (known.term !== term || known.text !== text) {
      this.#fail(
        `State machine safety: at ${index} replica ${id} applies "${text}" of term ${term}, ` +
          `another had "${known.text}" of term ${known.term}`,
      );
    }
  }

  /** Checks Election Safety. */
  leads(id: number, term: number): void {
    const known = this.#leaders.get(term);
    if (known !== undefined && known !== id) {
      this.#fail(`Election safety: ${known} and ${id} both lead in term ${term}`);
    }
    this.#leaders.set(term, id);
    this.#latestTerm = Math.max(this.#latestTerm, term);
    this.#isLeaderCheckDue = true;
  }

  /** Checks Leader Completeness for the leader with the latest term. */
  looksAtLeaders(replicas: readonly SimulatedRaftReplica[]): void {
    if (!this.#isLeaderCheckDue) return;
    this.#isLeaderCheckDue = false;

    for (const { log, id } of replicas) {
      if (log === undefined || log.replica.role !== 'leader') continue;
      const { state } = log.replica;
      if (this.#leaders.get(state.term) !== id || state.term < this.#latestTerm) continue;
      for (let index = this.#committed.length - 1; index > state.log.base.index; index--) {
        const known = this.#committed[index];
        if (known === undefined || known.term >= state.term) continue;
        if (state.log.termAt(index) === known.term) break;
        this.#fail(`Leader completeness: ${id} leads term ${state.term} without the entry at ${index}`);
        return;
      }
    }
  }

  /**
   * Checks that no replica which lacks a newly committed entry could win an election. That finds a premature
   * commit without waiting for the election. It holds only with fixed members and disks that lose nothing.
   */
  looksAtCandidates(replicas: readonly SimulatedRaftReplica[], index: number, term: number): void {
    if (this.#committed[index] !== undefined || term >= this.#latestTerm) return;

    const states = replicas.flatMap(({ log }) => log?.replica.state ?? []);
    for (const { id, log } of states) {
      if (index <= log.base.index || log.termAt(index) === term) continue;
      const voters = states.filter(
        ({ log: { last } }) => (log.last.term - last.term || log.last.index - last.index) >= 0,
      );
      if (2 * voters.length > replicas.length) {
        this.#fail(`Leader completeness: ${id} could be elected without the committed entry at ${index}`);
      }
    }
  }

  /** Checks Log Matching: logs with the same term at an index are identical up to it. */
  looksAtPairs(replicas: readonly SimulatedRaftReplica[]): void {
    const logs = replicas.flatMap(({ log, id }) =>
      log === undefined ? [] : [{ id, log: log.replica.state.log }],
    );
    for (const one of logs) {
      for (const other of logs) {
        if (one.id >= other.id) continue;
        const first = Math.max(one.log.base.index, other.log.base.index);
        let isSame = false;
        for (let index = Math.min(one.log.lastIndex, other.log.lastIndex); index > first; index--) {
          const areEqual = one.log.termAt(index) === other.log.termAt(index);
          if (isSame && !areEqual) {
            this.#fail(`Log matching: ${one.id} and ${other.id} agree behind ${index}, and not there`);
            return;
          }
          isSame = areEqual;
        }
      }
    }
  }

  #fail(what: string): void {
    this.problem ??= what;
  }
}
