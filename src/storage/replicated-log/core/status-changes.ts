/** The parts of a replica's status whose change is reported. */
export interface ReportedStatus {
  readonly role: string;
  readonly term: number;
  readonly leader: number | undefined;
  readonly isLeading: boolean;
  /** The index of the entry that set the members. */
  readonly seatsAt: number;
  readonly isMember: boolean;
  /** Why the replica is not ready. Undefined if it is. */
  readonly notReadyReason: string | undefined;
}

/** Notices when a replica's status differs from the last one that was reported. */
export class StatusChanges {
  #reported: ReportedStatus = {
    role: 'follower',
    term: 0,
    leader: undefined,
    isLeading: false,
    seatsAt: 0,
    isMember: true,
    notReadyReason: undefined,
  };

  /** Returns whether `status` is new, and remembers it. */
  note(status: ReportedStatus): boolean {
    const last = this.#reported;
    const hasSameRole = last.role === status.role && last.isLeading === status.isLeading;
    const hasSameLeader = last.term === status.term && last.leader === status.leader;
    const hasSameMembers = last.seatsAt === status.seatsAt && last.isMember === status.isMember;
    const hasSameReadiness = last.notReadyReason === status.notReadyReason;
    if (hasSameRole && hasSameLeader && hasSameMembers && hasSameReadiness) return false;

    this.#reported = status;
    return true;
  }
}
