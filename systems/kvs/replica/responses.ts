import type { StoreResult } from 'holdfast/causal-store';
import type { DirectReply } from 'holdfast/service';
import { unreachable } from 'holdfast/std';
import { limits } from './limits.ts';

const jsonType = 'application/json; charset=utf-8';

/** Sends JSON that is already serialized. */
export function sendJson(reply: DirectReply, status: number, json: string): void {
  reply.code(status).header('content-type', jsonType).send(json);
}

const texts = {
  missing: '"error":"Key does not exist"',
  uncovered: '{"error":"Causal dependencies not satisfied; try again later"}',
  full: '{"error":"The disk is full: nothing was changed; reads go on. Free disk space, or try again later"}',
  unsettled: '{"error":"The disk write timed out: it is not known whether it takes effect"}',
  busy: '{"error":"Too many writes are pending: nothing was changed; try again later"}',
  quota:
    '{"error":"The store has reached its quota: nothing was changed. Delete keys, or raise QUOTA_MIB"}',
  'first-copy':
    '{"error":"This replica is still copying the data; try again later, or at another replica"}',
  outsider: '{"error":"This replica is removed or still joining: nothing was changed; ask a member"}',
} as const;

/** Sends the store's results as HTTP responses. A standalone store sends no metadata. */
export class KvsResponseSender {
  readonly isReplicated: boolean;

  constructor(options: { readonly isReplicated: boolean }) {
    this.isReplicated = options.isReplicated;
  }

  send(reply: DirectReply, result: StoreResult): void {
    switch (result.kind) {
      case 'found':
        this.#sendWithToken(reply, 200, `"result":"found","value":${result.value}`, result.token);
        return;
      case 'absent':
        this.#sendWithToken(reply, 404, texts.missing, result.token);
        return;
      case 'created':
      case 'replaced':
      case 'deleted':
        this.#written(reply, result);
        return;
      case 'uncovered':
        sendLater(reply, 503, limits.retryAfterS, texts.uncovered);
        return;
      case 'unsettled':
        sendUnknownWriteOutcome(reply);
        return;
      case 'refused':
        if (result.heldBy === undefined) sendWriteRefusedResponse(reply, result.why, result.cause);
        else sendQuotaHeldResponse(reply, result.heldBy);
        return;
      default:
        unreachable(result);
    }
  }

  /** `next` is the key after which the next page begins. */
  sendPage(reply: DirectReply, keys: readonly string[], next: string | null, token: string): void {
    this.#sendWithToken(reply, 200, `"keys":${JSON.stringify(keys)},"next":${JSON.stringify(next)}`, token);
  }

  #written(reply: DirectReply, outcome: Extract<StoreResult, { isReplicated: boolean }>): void {
    const { kind, isReplicated, token } = outcome;
    const result = `"result":"${kind}"`;
    if (isReplicated) this.#sendWithToken(reply, kind === 'created' ? 201 : 200, result, token);
    else this.#sendWithToken(reply, 202, `${result},"replication":"unconfirmed"`, token);
  }

  /** A token is base64url, so it needs no escaping. */
  #sendWithToken(reply: DirectReply, status: number, members: string, token: string): void {
    sendJson(
      reply,
      status,
      this.isReplicated ? `{${members},"causal-metadata":"${token}"}` : `{${members}}`,
    );
  }
}

/** Responds to a request that was refused and changed nothing. */
export function sendWriteRefusedResponse(
  reply: DirectReply,
  why: 'full' | 'busy',
  cause?: 'quota' | 'first-copy' | 'outsider',
): void {
  const text = texts[cause ?? why];
  if (why === 'full') sendLater(reply, 507, limits.fullRetryAfterS, text);
  else sendLater(reply, 503, limits.retryAfterS, text);
}

/** Deleting more keys would not help much, so the response names what does. */
function sendQuotaHeldResponse(reply: DirectReply, heldBy: readonly string[]): void {
  const error =
    'The store has reached its quota: nothing was changed. Deleted keys still take space, because these ' +
    `members are down: ${heldBy.join(', ')}. Start them, remove them from the view, or raise QUOTA_MIB`;
  sendLater(reply, 507, limits.fullRetryAfterS, JSON.stringify({ error }));
}

/** The write may still take effect, so the client cannot retry as if nothing had happened. */
export function sendUnknownWriteOutcome(reply: DirectReply): void {
  sendJson(reply, 504, texts.unsettled);
}

function sendLater(reply: DirectReply, status: number, retryAfterS: number, json: string): void {
  reply.header('retry-after', String(retryAfterS));
  sendJson(reply, status, json);
}
