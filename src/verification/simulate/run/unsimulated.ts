import { SimulationEscapeError } from '../../virtual-node/index.ts';
import type { UntestedPart } from '../findings/finding.ts';
import type { CallableOperation, CallReply, SimulatedCall } from './call.ts';

/** Stands in for the response to a call that is left out. It counts as a refusal without any effect. */
export const unsimulatedReply = { status: 424, reason: 'not simulated' } as const satisfies CallReply;

/** The operations that do something which cannot be simulated. No run sends their calls. */
export class UnsimulatedOperations {
  readonly names = new Set<string>();
  readonly untested: UntestedPart[] = [];
  /** The calls that were in flight when the last run ended. */
  unansweredCalls: readonly SimulatedCall[] = [];

  /**
   * Runs `attempt`. If the code leaves the simulation during a call of one of `operations`, that operation is
   * left out and the attempt begins again, unless no other operation remains.
   */
  async leaveOutDuring<Result>(
    operations: readonly CallableOperation[],
    attempt: () => Promise<Result>,
  ): Promise<Result> {
    const remaining = operations.map(({ name }) => name).filter((name) => !this.names.has(name));
    this.unansweredCalls = [];

    try {
      return await attempt();
    } catch (error) {
      const suspects = remaining.filter((name) =>
        this.unansweredCalls.some(({ operation }) => operation.name === name),
      );
      const canGoOn = suspects.length > 0 && suspects.length < remaining.length;
      if (!(error instanceof SimulationEscapeError) || !canGoOn) throw error;

      for (const subject of suspects) {
        this.names.add(subject);
        this.untested.push({ subject, cause: `${subject} was left out.`, remedy: error.message });
      }
      return this.leaveOutDuring(operations, attempt);
    }
  }
}
