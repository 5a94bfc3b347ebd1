import { after } from '../../../foundation/host/index.ts';
import { linkMessageKinds } from '../../../network/calls/serving/index.ts';
import type { Link, RequestOutcome } from '../../../network/link/index.ts';
import type { ProtocolServerContext } from '../requests/serving.ts';

const busyRetryMs = 20;

/** Lets a drain wait until callers have read their responses, which closing their links could destroy. */
export class LinkDrainBarrier {
  readonly #serving: ProtocolServerContext;
  readonly #respondedAtMs = new WeakMap<Link, number>();

  constructor(serving: ProtocolServerContext) {
    this.#serving = serving;
  }

  responded(link: Link): void {
    this.#respondedAtMs.set(link, this.#serving.host.clock.nowMs());
  }

  /**
   * Confirms that the caller has read all responses, with two barrier round trips: one after `goAway`, and
   * one after refusing the requests that were in transit.
   */
  async confirm(link: Link): Promise<void> {
    if ((await this.#barrier(link)) && (await this.#barrier(link))) return;
    this.#serving.log.warn({ error: 'A caller is not responding, and may not have read its responses.' });
  }

  /**
   * Sends a barrier request, and returns false if it times out. The timeout is short if the link's last
   * response was sent long ago.
   */
  async #barrier(link: Link): Promise<boolean> {
    const { host, limits } = this.#serving;
    const dueMs = (this.#respondedAtMs.get(link) ?? Number.NEGATIVE_INFINITY) + limits.drainTimeoutMs;
    const timeoutMs = Math.max(limits.lingerMs, dueMs - host.clock.nowMs());
    const { kind } = await new Promise<RequestOutcome>((resolve) =>
      link.request(linkMessageKinds.barrier, new Uint8Array(0), timeoutMs, resolve),
    );
    if (kind !== 'busy') return kind !== 'timeout';
    await after(host.clock, busyRetryMs);
    return this.#barrier(link);
  }
}
