import type { Host } from 'holdfast/host';
import { HoldfastError } from 'holdfast/std';
import { Exchange, type Sending, type Target, type Verdict } from '../../../src/network/calls/index.ts';
import type { InvariantViolations } from './rules.ts';

/** A request, which is sent as one line. */
export interface SimulatedRequest {
  readonly number: number;
  readonly idempotent: boolean;
  readonly isPoison: boolean;
  readonly isStreamed: boolean;
}

function formatRequest({ number, idempotent, isPoison, isStreamed }: SimulatedRequest): string {
  return `${number} ${idempotent ? 'i' : '-'}${isPoison ? 'p' : '-'}${isStreamed ? 's' : '-'}\n`;
}

export function parseSimulatedRequest(line: string): SimulatedRequest {
  const [number, flags = ''] = line.trim().split(' ');
  const [idempotent, isPoison, isStreamed] = [...flags].map((flag) => flag !== '-');
  return {
    number: Number(number),
    idempotent: idempotent === true,
    isPoison: isPoison === true,
    isStreamed: isStreamed === true,
  };
}

/** Formats a response: `head` if more follows, then the status and the retry delay. */
export function formatSimulatedResponse(status: number, retryAfterMs = 0): string {
  return `${status} ${retryAfterMs}\n`;
}

/** State shared by a caller's exchanges. */
export interface SimulatedCallContext {
  readonly host: Host;
  readonly violations: InvariantViolations;
  readonly pending: Set<SimulatedCall>;
  /** Attempts that the transport has open. */
  open: number;
  succeeded: number;
}

/** A call that uses one connection per attempt. */
export class SimulatedCall extends Exchange {
  readonly request: SimulatedRequest;
  readonly deadlineMs: number;
  /** Whether the calling process was paused during the call, so that the call could not meet its deadline. */
  paused = false;
  readonly #books: SimulatedCallContext;
  #ended = false;

  constructor(books: SimulatedCallContext, request: SimulatedRequest, deadlineMs: number) {
    super();
    this.#books = books;
    this.request = request;
    this.deadlineMs = deadlineMs;
  }

  override send(target: Target): SimulatedAttempt {
    return new SimulatedAttempt(this.#books, this.request, target);
  }

  override deliver(sent: Sending): void {
    if (sent instanceof SimulatedAttempt && sent.status === 200) this.#books.succeeded += 1;
    this.#end();
  }

  override fail(): void {
    this.#end();
  }

  #end(): void {
    const { host, violations, pending } = this.#books;
    const lateMs = host.clock.nowMs() - this.deadlineMs;
    const { number } = this.request;
    if (this.#ended) violations.broken('ending', `call ${number} ended twice`);
    if (lateMs > 1 && !this.paused) {
      violations.broken('ending', `call ${number} ended ${lateMs.toFixed(1)} ms after its deadline`);
    }
    this.#ended = true;
    pending.delete(this);
  }
}

class SimulatedAttempt implements Sending {
  status = 0;
  readonly #books: SimulatedCallContext;
  readonly #destroy: () => void;
  #isOpen = true;

  constructor(books: SimulatedCallContext, request: SimulatedRequest, target: Target) {
    this.#books = books;
    books.open += 1;
    let opened = false;
    let responseText = '';
    const connection = books.host.network.connect(target.instance, {
      opened: () => {
        opened = true;
        connection.write(Buffer.from(formatRequest(request)));
      },
      received: (bytes) => {
        if (!this.#isOpen) return;
        responseText += Buffer.from(bytes).toString();
        if (responseText.startsWith('head\n')) {
          responseText = responseText.slice('head\n'.length);
          target.committed();
        }
        if (responseText.endsWith('\n')) this.#answered(responseText, target);
      },
      closed: () => {
        if (!this.#isOpen) return;
        this.#close();
        const error = new HoldfastError('unavailable', 'broken off', { mayHaveExecuted: opened });
        target.settled({ type: 'failed', error });
      },
    });
    this.#destroy = () => connection.destroy();
  }

  abort(): void {
    if (this.#isOpen) this.#close();
  }

  #answered(responseText: string, target: Target): void {
    const [status, retryAfterMs] = responseText.trim().split(' ').map(Number);
    this.status = status ?? 0;
    this.#close();
    const verdict = verdictOf(this.status);
    target.settled({ type: 'answered', verdict, retryAfterMs: retryAfterMs || undefined });
  }

  #close(): void {
    this.#isOpen = false;
    this.#books.open -= 1;
    this.#destroy();
  }
}

function verdictOf(status: number): Verdict {
  if (status === 200) return 'ok';
  if (status === 429) return 'limited';
  return status === 503 ? 'overloaded' : 'failed';
}
