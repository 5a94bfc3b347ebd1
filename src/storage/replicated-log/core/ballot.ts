/**
 * A replica's term and vote, which are durable before any other replica learns of them (Raft, 5.2). A vote of
 * `nobody` means that the replica abstains in this term, because it may have voted already and forgotten.
 */
export interface TermAndVote {
  readonly term: number;
  readonly vote: number | 'nobody' | undefined;
}
