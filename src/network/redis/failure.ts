/** Why Redis cannot be used. The cause, if any, is Redis' reply or the socket's error. */
export class RedisFailure extends Error {
  override readonly name = 'RedisFailure';

  /** Whether Redis rejected a write because it is out of memory. */
  get isFull(): boolean {
    return /\bOOM\b/.test(String(this.cause));
  }

  /** Redis rejected the command because it is not, or no longer, a working primary. */
  get isNotPrimary(): boolean {
    return /\b(READONLY|MASTERDOWN|NOREPLICAS|LOADING|UNBLOCKED)\b/.test(String(this.cause));
  }
}
