import { stampTicksPerMs } from '../data/clock.ts';
import { vacated } from '../data/members.ts';
import type { MemberChange } from '../data/record.ts';
import type { Ledger } from '../durable/ledger.ts';

/** Writes an operator's addition or removal of an address. Returns its timestamp. */
export function writeViewChange(ledger: Ledger, address: string, present: boolean, wallMs: number): number {
  // The timestamp leaves room below it for the automatic changes that this replica has not seen.
  const stamp = ledger.clock.next(wallMs) + stampTicksPerMs;
  writeMemberChange(ledger, { address, present, who: undefined, rebinds: false, stamp });
  return stamp;
}

/** Binds the address to the node. A new address becomes a member by that node's own opening. */
export function writeAdmission(ledger: Ledger, address: string, node: string): void {
  const { members } = ledger.state;
  const rebinds = !members.isRemoved(address);
  const stamp = members.automaticStamp(address);
  writeMemberChange(ledger, { address, present: true, who: node, rebinds, stamp });
}

/** Ends the membership of an address, and keeps nobody out: a replica there only has to ask to join. */
export function writeDeparture(ledger: Ledger, address: string): void {
  const stamp = ledger.state.members.automaticStamp(address);
  writeMemberChange(ledger, { address, present: false, who: vacated, rebinds: false, stamp });
}

function writeMemberChange(
  ledger: Ledger,
  change: Pick<MemberChange, 'address' | 'present' | 'who' | 'rebinds' | 'stamp'>,
): void {
  const { group, own, ownSequence } = ledger;
  const id = { origin: own.origin, sequence: ownSequence + 1 };
  ledger.write({ kind: 'member', group, ...id, dependencies: [], ...change });
}
